namespace Millrace.Core.Status;

/// <summary>
/// The status of one edge process. The counts cover only that process, so the reports of a region can be added. The
/// property names are part of the protocol, and new properties must be optional.
/// </summary>
/// <param name="Name">The edge's display name, which does not have to be unique.</param>
/// <param name="IntervalSeconds">The time until the next report.</param>
/// <param name="Blocked">Null in a report that the management database of release 0.3 stored.</param>
public sealed record EdgeReport(
    string Name, string Version, DateTimeOffset StartedAt, double IntervalSeconds, TrafficReport Traffic,
    IReadOnlyList<LaneReport> Lanes, IReadOnlyList<WorkerReport> Workers, IReadOnlyList<QuarantineReport> Quarantined,
    IReadOnlyList<string> Warnings, BlockedImages? Blocked = null)
{
    /// <summary>The maximum number of workers in a report.</summary>
    public const int WorkersMax = 256;

    /// <summary>The maximum length of the other lists. An edge reports its latest quarantined images.</summary>
    public const int ItemsMax = 100;

    /// <summary>The upper limit of every count, which ensures that sums cannot overflow.</summary>
    internal const long CountMax = 1_000_000_000_000;

    private const int IntervalSecondsMax = 3600;

    /// <summary>Checks the limits of a report that was received from another process.</summary>
    public bool IsValid() =>
        IntervalSeconds is > 0 and <= IntervalSecondsMax && Workers.Count <= WorkersMax && Traffic.IsValid()
        && new[] { Lanes.Count, Quarantined.Count, Warnings.Count }.Max() <= ItemsMax
        && Lanes.All(lane => lane.IsValid()) && Quarantined.All(image => image.IsValid());
}

/// <summary>The backlog of a queue lane, summed over all cells.</summary>
public sealed record LaneReport(string Lane, long Depth, double OldestSeconds)
{
    internal bool IsValid() => Depth is >= 0 and <= EdgeReport.CountMax && double.IsFinite(OldestSeconds);
}

/// <summary>A worker that is connected to the edge.</summary>
/// <param name="IsSlow">Whether the edge reports the worker as slow, so that it leases fewer tickets.</param>
public sealed record WorkerReport(Guid Instance, string Name, int Kernels, bool IsSlow);

/// <summary>A quarantined image. See <see cref="Poison.PoisonEntry"/>.</summary>
public sealed record QuarantineReport(
    string Fingerprint, int Strikes, string Tenant, string Cause, DateTimeOffset LastAt, DateTimeOffset ExpiresAt)
{
    internal bool IsValid() => Fingerprint.Length is > 0 and <= Poison.Fingerprint.LengthMax
        && Fingerprint.All(letter => letter == '/' || char.IsAsciiHexDigitLower(letter));
}
