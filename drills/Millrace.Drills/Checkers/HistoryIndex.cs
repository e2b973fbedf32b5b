using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>An index over a history, shared by the checkers.</summary>
internal sealed class HistoryIndex
{
    private static readonly HashSet<string> Terminal =
        ["succeeded", "partial", "failed", "cancelled", "expired"];

    public HistoryIndex(IReadOnlyList<HistoryEntry> entries)
    {
        Entries = entries;
        Oracle = entries.Where(entry => entry.F == Operation.Oracle)
            .GroupBy(entry => entry.Image).ToDictionary(group => group.Key, group => group.First().Sha256);
        Submits = [.. entries.Where(entry => entry.F == Operation.Submit)];
        Accepted = Submits.Where(IsOk).Where(entry => entry.JobId.Length > 0)
            .GroupBy(entry => entry.JobId).ToDictionary(group => group.Key, group => group.First());
        Ends = entries.Where(entry => entry.F is Operation.Poll or Operation.Outcome)
            .Where(entry => IsOk(entry) && Terminal.Contains(entry.Status)).ToLookup(entry => entry.JobId);
        var answered = Submits.Where(entry => entry.Type is EntryType.Ok).Select(Name).ToHashSet();
        Uncertain = [.. Submits.Where(entry => entry.Type is EntryType.Info).DistinctBy(Name)
            .Where(entry => !answered.Contains(Name(entry)))];
    }

    public IReadOnlyList<HistoryEntry> Entries { get; }

    /// <summary>The expected hash of each converted image. Empty if the conversion must fail.</summary>
    public IReadOnlyDictionary<string, string> Oracle { get; }

    public IReadOnlyList<HistoryEntry> Submits { get; }

    /// <summary>The first successful submission of each job, by job ID.</summary>
    public IReadOnlyDictionary<string, HistoryEntry> Accepted { get; }

    /// <summary>All observations of a terminal state, by job ID.</summary>
    public ILookup<string, HistoryEntry> Ends { get; }

    /// <summary>One entry for each idempotency key for which it is unknown whether a job was created.</summary>
    public IReadOnlyList<HistoryEntry> Uncertain { get; }

    public IEnumerable<HistoryEntry> GetEntries(string operation) => Entries.Where(entry => entry.F == operation);

    public static bool IsOk(HistoryEntry entry) => entry.Type is EntryType.Ok;

    /// <summary>Returns the tenant and idempotency key.</summary>
    public static (string Tenant, string Key) Name(HistoryEntry entry) => (entry.Tenant, entry.Key);
}
