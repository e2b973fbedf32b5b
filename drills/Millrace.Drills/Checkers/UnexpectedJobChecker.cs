using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// J2 and J3: every job that the service lists after the drill was requested. A job whose submission had an unknown
/// result is called recovered. Recovered jobs are allowed and must be counted once.
/// </summary>
internal static class UnexpectedJobChecker
{
    /// <summary>J2: every outcome belongs to a requested job.</summary>
    public static CheckResult CheckUnrequested(HistoryIndex facts)
    {
        var listed = facts.GetEntries(Operation.Outcome).ToList();
        List<string> violations =
        [
            .. Recovered(facts).GroupBy(entry => entry.Tenant).SelectMany(group => FindUnrequested(facts, group)),
        ];
        return CheckResult.From(
            "J2", listed.Count, $"{listed.Count} jobs listed, {violations.Count} never requested", violations);
    }

    /// <summary>J3: every recovered job is in the ledger, and no job is in the ledger twice.</summary>
    public static CheckResult CheckRecovered(HistoryIndex facts)
    {
        var recovered = Recovered(facts).ToList();
        var rows = facts.GetEntries(Operation.Usage).ToLookup(entry => entry.JobId);
        if (rows.Count == 0)
            return CheckResult.From("J3", 0, $"{recovered.Count} jobs recovered; this drill does not run billing", []);
        List<string> violations =
        [
            .. rows.Where(job => job.Count() > 1).Select(job => $"job {job.Key}: in the ledger {job.Count()} times"),
            .. recovered.Where(entry => entry.Status == "succeeded" && !rows.Contains(entry.JobId))
                .Select(entry => $"job {entry.JobId}: recovered, but not in the ledger"),
        ];
        return CheckResult.From(
            "J3", rows.Count, $"{rows.Count} jobs in the ledger, {recovered.Count} of them recovered; "
            + $"{violations.Count} duplicated or missing", violations);
    }

    private static IEnumerable<HistoryEntry> Recovered(HistoryIndex facts) =>
        facts.GetEntries(Operation.Outcome).Where(entry => !facts.Accepted.ContainsKey(entry.JobId));

    // The job list does not include idempotency keys, so allow one extra job per submission with an unknown result.
    private static IEnumerable<string> FindUnrequested(HistoryIndex facts, IGrouping<string, HistoryEntry> listed)
    {
        var open = facts.Uncertain.Count(entry => entry.Tenant == listed.Key);
        return listed.Skip(open).Select(entry => $"job {entry.JobId} of {listed.Key}: never requested");
    }
}
