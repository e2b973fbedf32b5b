using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// J1: every job accepted with 202 has exactly one terminal outcome, which is readable and never changes, and every
/// result matches the oracle's bytes.
/// </summary>
internal static class OutcomeChecker
{
    public static CheckResult Check(HistoryIndex facts)
    {
        var results = facts.GetEntries(Operation.Result).Where(HistoryIndex.IsOk).ToLookup(entry => entry.JobId);
        List<string> violations =
        [
            .. facts.Accepted.Values.SelectMany(promise => FindViolations(facts, promise, results[promise.JobId])),
            .. facts.GetEntries(Operation.Convert).Where(HistoryIndex.IsOk).Where(entry => IsWrong(facts, entry))
                .Select(entry => $"conversion {entry.Index} of {entry.Image}: the result differs from the oracle"),
        ];
        var ended = facts.Accepted.Keys.Count(job => facts.Ends[job].Any());
        return CheckResult.From(
            "J1", facts.Accepted.Count, $"{ended} of {facts.Accepted.Count} accepted jobs finished; "
            + $"{violations.Count} lost, duplicated, changed, unreadable or wrong", violations);
    }

    private static IEnumerable<string> FindViolations(
        HistoryIndex facts, HistoryEntry promise, IEnumerable<HistoryEntry> results)
    {
        var ends = facts.Ends[promise.JobId].ToList();
        var read = results.ToList();
        if (ends.Count == 0) yield return $"job {promise.JobId}: accepted, but has no outcome";
        if (ends.Count(end => end.F == Operation.Outcome) > 1) yield return $"job {promise.JobId}: listed twice";
        var states = ends.Select(end => end.Status).Distinct().Count();
        if (states > 1 || Distinct(ends) > 1) yield return $"job {promise.JobId}: its outcome changed";
        if (Distinct(read) > 1) yield return $"job {promise.JobId}: its result changed";
        if (ends.Count > 0 && FindMismatch(facts, promise, ends, read) is { } unfit)
            yield return $"job {promise.JobId}: {unfit}";
    }

    private static string? FindMismatch(
        HistoryIndex facts, HistoryEntry promise, List<HistoryEntry> ends, List<HistoryEntry> read)
    {
        if (!facts.Oracle.TryGetValue(promise.Image, out var wanted) || wanted.Length == 0)
            return read.Count > 0 ? "has a result, but should have failed" : null;
        if (ends[0].Status != "succeeded") return $"{ends[0].Status}, but should have succeeded";
        if (read.Count == 0) return "succeeded, but its result could not be read";
        return read.Exists(entry => entry.Sha256 != wanted) ? "its result differs from the oracle" : null;
    }

    private static bool IsWrong(HistoryIndex facts, HistoryEntry entry) =>
        facts.Oracle.TryGetValue(entry.Image, out var wanted) && entry.Sha256 != wanted;

    private static int Distinct(IEnumerable<HistoryEntry> entries) =>
        entries.Select(entry => entry.Sha256).Where(hash => hash.Length > 0).Distinct().Count();
}
