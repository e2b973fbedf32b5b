using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// Checks that every idempotency key got a job of its own, that every outcome was read at least twice, and that clients
/// got no error that they should not retry.
/// </summary>
internal static class JobRequestChecker
{
    public static CheckResult Check(HistoryIndex facts)
    {
        var keys = facts.Submits.DistinctBy(HistoryIndex.Name).Count();
        var text = $"{facts.Accepted.Count} jobs were accepted for {keys} idempotency keys";
        List<string> violations =
        [
            .. facts.Accepted.Keys.Where(job => facts.Ends[job].Count(end => end.F == Operation.Poll) < 2)
                .Select(job => $"job {job}: its outcome was not read twice"),
            .. FailedRequests.Find(facts).Where(entry => entry.F != Operation.Convert)
                .Where(entry => entry.Status is ['4', _, _] and not ("409" or "429"))
                .Select(entry => $"{entry.F} {entry.JobId}: {entry.Status} {entry.Error}"),
        ];
        if (facts.Accepted.Count != keys) violations.Add(text);
        return CheckResult.From("job requests", keys, text, violations);
    }
}
