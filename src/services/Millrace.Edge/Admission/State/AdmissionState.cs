namespace Millrace.Edge.Admission.State;

/// <summary>
/// The current load of one edge, as an immutable state machine in which each method handles one event. Times are
/// monotonic offsets from an arbitrary origin. An admitted request consists of one <see cref="Arrive"/> call, any
/// number of <see cref="Grow"/> and <see cref="Shrink"/> calls, and one <see cref="Finish"/> call that releases all of
/// its bytes.
/// </summary>
public readonly record struct AdmissionState
{
    /// <summary>The minimum retry delay returned for a rejected request.</summary>
    public static readonly TimeSpan RetryAfterMin = TimeSpan.FromSeconds(1);

    /// <summary>The maximum retry delay returned for a rejected request.</summary>
    public static readonly TimeSpan RetryAfterMax = TimeSpan.FromSeconds(30);

    /// <summary>The decay time constant of the completion rate. A completion of this age has a weight of 1/e.</summary>
    private static readonly TimeSpan DecayTime = TimeSpan.FromSeconds(5);

    /// <summary>The smoothing divisor of the moving average. Each new conversion time has a weight of 1/N.</summary>
    private const int SmoothingDivisor = 16;

    /// <summary>The number of requests that have been admitted and have not finished.</summary>
    public int InFlight { get; private init; }

    /// <summary>The number of bytes buffered by or reserved for requests in flight.</summary>
    public long BytesHeld { get; private init; }

    /// <summary>The moving average of conversion times, or zero before the first conversion.</summary>
    public TimeSpan MeanConversion { get; private init; }

    /// <summary>
    /// The number of finished requests as of <see cref="FinishedAt"/>, decayed exponentially with
    /// <see cref="DecayTime"/>.
    /// </summary>
    private double RecentCompletions { get; init; }

    private TimeSpan FinishedAt { get; init; }

    /// <summary>
    /// Estimates the time needed to finish the requests in flight, based on the average conversion time.
    /// </summary>
    public TimeSpan ExpectedWait(AdmissionLimits limits) => MeanConversion * ((double)InFlight / limits.Lanes);

    /// <summary>Admits or rejects a request before its body is read.</summary>
    /// <param name="bytes">The size of the body, or an initial reservation if the size is unknown.</param>
    /// <param name="deadline">How long the client is willing to wait.</param>
    public AdmissionStep Arrive(AdmissionLimits limits, TimeSpan now, long bytes, TimeSpan deadline)
    {
        if (InFlight >= limits.RequestsMax) return Reject(AdmissionVerdict.RequestsFull, now);
        if (bytes > limits.BytesMax - BytesHeld) return Reject(AdmissionVerdict.BytesFull, now);
        if (ExpectedWait(limits) > deadline) return Reject(AdmissionVerdict.WaitTooLong, now);
        return Admit(this with { InFlight = InFlight + 1, BytesHeld = BytesHeld + bytes });
    }

    /// <summary>Reserves additional bytes for an admitted request whose body is larger than its reservation.</summary>
    public AdmissionStep Grow(AdmissionLimits limits, TimeSpan now, long bytes) =>
        bytes > limits.BytesMax - BytesHeld
            ? Reject(AdmissionVerdict.BytesFull, now)
            : Admit(this with { BytesHeld = BytesHeld + bytes });

    /// <summary>Releases a part of the bytes that an admitted request has reserved.</summary>
    public AdmissionState Shrink(long bytes) => this with { BytesHeld = BytesHeld - bytes };

    /// <summary>Records that an admitted request has ended, successfully or not.</summary>
    /// <param name="bytes">The total number of bytes reserved for the request.</param>
    /// <param name="converted">
    /// The time spent in kernels. Zero means that the request reached no kernel, and leaves the average unchanged.
    /// </param>
    public AdmissionState Finish(TimeSpan now, long bytes, TimeSpan converted) => this with
    {
        InFlight = InFlight - 1,
        BytesHeld = BytesHeld - bytes,
        MeanConversion = ComputeMean(converted),
        RecentCompletions = GetDecayedCompletions(now) + 1,
        FinishedAt = now,
    };

    /// <summary>Removes a shed request without updating the completion statistics.</summary>
    /// <param name="bytes">The total number of bytes reserved for the request.</param>
    public AdmissionState Leave(long bytes) => this with { InFlight = InFlight - 1, BytesHeld = BytesHeld - bytes };

    /// <summary>Reverses <see cref="Leave"/> for a request that keeps its slot.</summary>
    /// <param name="bytes">The total number of bytes reserved for the request.</param>
    public AdmissionState Restore(long bytes) => this with { InFlight = InFlight + 1, BytesHeld = BytesHeld + bytes };

    /// <summary>
    /// Computes the retry delay for a rejected request: the time needed to finish the requests in flight at the recent
    /// completion rate. The result is in whole seconds, from <see cref="RetryAfterMin"/> to
    /// <see cref="RetryAfterMax"/>, and is the maximum if no request has finished recently.
    /// </summary>
    public TimeSpan RetryAfter(TimeSpan now)
    {
        var perSecond = GetDecayedCompletions(now) / DecayTime.TotalSeconds;
        var seconds = Math.Ceiling(InFlight / perSecond);
        return TimeSpan.FromSeconds(Math.Clamp(
            double.IsNaN(seconds) ? 0 : seconds, RetryAfterMin.TotalSeconds, RetryAfterMax.TotalSeconds));
    }

    private static AdmissionStep Admit(AdmissionState state) => new(state, AdmissionVerdict.Admitted, TimeSpan.Zero);

    private AdmissionStep Reject(AdmissionVerdict verdict, TimeSpan now) => new(this, verdict, RetryAfter(now));

    private TimeSpan ComputeMean(TimeSpan converted)
    {
        if (converted <= TimeSpan.Zero) return MeanConversion;
        return MeanConversion == TimeSpan.Zero
            ? converted
            : MeanConversion + ((converted - MeanConversion) / SmoothingDivisor);
    }

    private double GetDecayedCompletions(TimeSpan now) => RecentCompletions * Math.Exp((FinishedAt - now) / DecayTime);
}
