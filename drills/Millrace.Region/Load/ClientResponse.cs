namespace Millrace.Region.Load;

/// <summary>The result of one conversion, as seen by the client.</summary>
/// <param name="Status">The HTTP status, or 0 if there was no response.</param>
/// <param name="Code">The problem code or the kind of connection error. Empty on success.</param>
/// <param name="Job">The job ID that the edge returned. Empty if there was no response.</param>
/// <param name="Took">Time from the first attempt to the last response.</param>
/// <param name="Attempts">Number of attempts, including those on edges that were unreachable or stopping.</param>
internal sealed record ClientResponse(string Tenant, int Status, string Code, string Job, TimeSpan Took, int Attempts)
{
    /// <summary>Size of the response body, or 0 if there was no response.</summary>
    public long Bytes { get; init; }

    public bool IsConverted => Status == 200;
}
