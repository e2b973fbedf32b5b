namespace Millrace.Edge.Admission.State;

/// <summary>The concurrency limits of one edge.</summary>
/// <param name="RequestsMax">Maximum number of admitted requests. At least 1.</param>
/// <param name="BytesMax">Maximum total size of the buffers for request bodies, in bytes. At least 1.</param>
/// <param name="Lanes">Number of conversions that run in parallel, used to estimate the wait time. At least 1.</param>
public readonly record struct AdmissionLimits(int RequestsMax, long BytesMax, int Lanes);

/// <summary>Indicates whether a request is admitted, or why it is rejected.</summary>
public enum AdmissionVerdict
{
    /// <summary>The request is admitted.</summary>
    Admitted,

    /// <summary>The maximum number of requests is already in flight.</summary>
    RequestsFull,

    /// <summary>The request body would exceed the limit on buffered bytes.</summary>
    BytesFull,

    /// <summary>The expected wait time exceeds the request's deadline.</summary>
    WaitTooLong,

    /// <summary>The request lost its slot to a tenant that is within its fair share.</summary>
    Shed,

    /// <summary>The tenant has reached its own limit on concurrent conversions in the lane.</summary>
    LaneFull,
}

/// <summary>The result of one admission event.</summary>
/// <param name="State">The new state, which is unchanged if the request was rejected.</param>
/// <param name="RetryAfter">
/// The retry delay in whole seconds, from 1 to 30, or zero if the request was admitted.
/// </param>
public readonly record struct AdmissionStep(AdmissionState State, AdmissionVerdict Verdict, TimeSpan RetryAfter);
