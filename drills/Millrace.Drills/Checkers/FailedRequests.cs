using System.Globalization;
using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>Finds and describes the requests that did not succeed.</summary>
internal static class FailedRequests
{
    private const double NsPerSecond = 1e9;

    /// <summary>Returns the failed requests of the background load.</summary>
    public static IEnumerable<HistoryEntry> Find(HistoryIndex facts) => facts.Entries.Where(IsBackgroundFailure);

    /// <summary>Also returns the failed requests that a drill sent itself, such as those for poison images.</summary>
    public static IEnumerable<HistoryEntry> FindAll(HistoryIndex facts) =>
        facts.Entries.Where(entry => IsBackgroundFailure(entry) || entry.Detail.Length > 0);

    /// <summary>Returns a line for each failure, with its time in UTC, the active faults and the reason.</summary>
    public static IEnumerable<string> Describe(
        HistoryIndex facts, IEnumerable<HistoryEntry> failures, DateTimeOffset startedAt)
    {
        var starts = facts.Entries.Where(entry => entry.Type is EntryType.Invoke).ToLookup(Identify);
        var faults = GetFaults(facts);
        foreach (var end in failures)
        {
            var start = starts[Identify(end)].LastOrDefault(entry => entry.TNs <= end.TNs, end);
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"{startedAt.AddSeconds(end.TNs / NsPerSecond):HH:mm:ss.fff} {end.Status} {end.Error} after "
                + $"{(end.TNs - start.TNs) / NsPerSecond:0.0} s; {DescribeFaults(faults, start.TNs, end.TNs)}; "
                + $"{end.F} {end.Key} of tenant {end.Tenant} {end.JobId}; {end.Detail.ReplaceLineEndings(" ")}");
        }
    }

    private static bool IsBackgroundFailure(HistoryEntry entry) =>
        entry.F is Operation.Convert or Operation.Submit or Operation.Poll or Operation.Result
        && entry.Type is EntryType.Fail or EntryType.Info;

    private static (string, string, string) Identify(HistoryEntry entry) => (entry.Process, entry.F, entry.Key);

    private static List<FaultSpan> GetFaults(HistoryIndex facts)
    {
        var heals = facts.GetEntries(Operation.Heal).ToLookup(entry => entry.Key, entry => entry.TNs);
        return
        [
            .. facts.GetEntries(Operation.Fault).Where(entry => entry.Type is EntryType.Invoke).Select(entry =>
                new FaultSpan(
                    entry.Key, entry.TNs, heals[entry.Key].FirstOrDefault(at => at >= entry.TNs, long.MaxValue))),
        ];
    }

    private static string DescribeFaults(List<FaultSpan> faults, long fromNs, long toNs)
    {
        var started = faults.FindAll(fault => fault.FromNs <= toNs);
        var active = started.Where(fault => fault.ToNs >= fromNs).Select(fault => $"'{fault.Name}'").ToList();
        if (active.Count > 0) return $"during {string.Join(" and ", active)}";
        if (started.MaxBy(fault => fault.ToNs) is not { } last) return "before the first fault";
        return FormattableString.Invariant($"sent {(fromNs - last.ToNs) / NsPerSecond:0.0} s after '{last.Name}'");
    }

    private sealed record FaultSpan(string Name, long FromNs, long ToNs);
}
