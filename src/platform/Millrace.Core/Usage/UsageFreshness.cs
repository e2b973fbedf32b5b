namespace Millrace.Core.Usage;

/// <summary>
/// Describes how up to date the usage ledger is, based on the delivery progress that recorders (edges and workers)
/// report.
/// </summary>
/// <param name="CompleteUntil">
/// The time up to which usage in the interactive and heavy lanes is complete, or null if no recorder has registered.
/// The record of a durable job can arrive hours later if its worker crashed.
/// </param>
/// <param name="Recorders">Number of recorders that have not yet reported their final record.</param>
/// <param name="Behind">The lagging recorders, ordered by decreasing lag.</param>
public sealed record UsageFreshness(
    DateTimeOffset? CompleteUntil, int Recorders, IReadOnlyList<RecorderBehind> Behind)
{
    /// <summary>Maximum number of lagging recorders that are listed by name.</summary>
    public const int NamedMax = 100;

    /// <summary>
    /// The checkpoint age above which a recorder counts as lagging. Cache hits can wait for a minute.
    /// </summary>
    public static readonly TimeSpan LagThreshold = TimeSpan.FromMinutes(2);

    /// <summary>Computes the freshness from epoch checkpoints. Ended epochs may be omitted.</summary>
    /// <param name="epochs">The checkpoints, which must be read from the ledger before the usage totals.</param>
    public static UsageFreshness Compute(IEnumerable<UsageEpoch> epochs, DateTimeOffset now)
    {
        var live = new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal);
        DateTimeOffset? ended = null;
        foreach (var epoch in epochs)
        {
            if (epoch.HasEnded) ended = ended > epoch.Reaches ? ended : epoch.Reaches;
            else if (!live.TryGetValue(epoch.Recorder, out var known) || epoch.Reaches < known)
                live[epoch.Recorder] = epoch.Reaches;
        }
        var behind = live.Where(one => now - one.Value > LagThreshold).OrderBy(one => one.Value)
            .ThenBy(one => one.Key, StringComparer.Ordinal).Take(NamedMax)
            .Select(one => new RecorderBehind(one.Key, one.Value));
        return new UsageFreshness(live.Count > 0 ? live.Values.Min() : ended, live.Count, [.. behind]);
    }
}

/// <summary>A recorder whose deliveries are lagging.</summary>
/// <param name="CompleteUntil">The time up to which the recorder's usage is complete.</param>
public sealed record RecorderBehind(string Recorder, DateTimeOffset CompleteUntil);
