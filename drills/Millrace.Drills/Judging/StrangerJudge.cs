using Millrace.Drills.History;

namespace Millrace.Drills.Judging;

/// <summary>
/// J2 and J3: every job that the service lists after the drill was requested. A job whose submission had an unknown
/// result is called recovered. Recovered jobs are allowed and must be counted once.
/// </summary>
internal static class StrangerJudge
{
    /// <summary>J2: every outcome belongs to a requested job.</summary>
    public static Ruling JudgeStrangers(Facts facts)
    {
        var listed = facts.Of(Operation.Outcome).ToList();
        List<string> violations =
        [
            .. Recovered(facts).GroupBy(entry => entry.Tenant).SelectMany(group => Strangers(facts, group)),
        ];
        return Ruling.Of(
            "J2", listed.Count, $"{listed.Count} jobs listed, {violations.Count} never requested", violations);
    }

    /// <summary>J3: every recovered job is in the ledger, and no job is in the ledger twice.</summary>
    public static Ruling JudgeRecovered(Facts facts)
    {
        var recovered = Recovered(facts).ToList();
        var rows = facts.Of(Operation.Usage).ToLookup(entry => entry.JobId);
        if (rows.Count == 0)
            return Ruling.Of("J3", 0, $"{recovered.Count} jobs recovered; this drill does not run billing", []);
        List<string> violations =
        [
            .. rows.Where(job => job.Count() > 1).Select(job => $"job {job.Key}: in the ledger {job.Count()} times"),
            .. recovered.Where(entry => entry.Status == "succeeded" && !rows.Contains(entry.JobId))
                .Select(entry => $"job {entry.JobId}: recovered, but not in the ledger"),
        ];
        return Ruling.Of(
            "J3", rows.Count, $"{rows.Count} jobs in the ledger, {recovered.Count} of them recovered; "
            + $"{violations.Count} duplicated or missing", violations);
    }

    private static IEnumerable<HistoryEntry> Recovered(Facts facts) =>
        facts.Of(Operation.Outcome).Where(entry => !facts.Promised.ContainsKey(entry.JobId));

    // The job list does not include idempotency keys, so allow one extra job per submission with an unknown result.
    private static IEnumerable<string> Strangers(Facts facts, IGrouping<string, HistoryEntry> listed)
    {
        var open = facts.Open.Count(entry => entry.Tenant == listed.Key);
        return listed.Skip(open).Select(entry => $"job {entry.JobId} of {listed.Key}: never requested");
    }
}
