namespace Millrace.Drills.Checkers;

/// <summary>J4: the same idempotency key always returns the same job.</summary>
internal static class IdempotencyChecker
{
    public static CheckResult Check(HistoryIndex facts)
    {
        var repeated = facts.Submits.Where(HistoryIndex.IsOk).GroupBy(HistoryIndex.Name).Where(
            group => group.Count() > 1).ToList();
        List<string> violations =
        [
            .. repeated.Where(group => group.Select(entry => entry.JobId).Distinct().Count() > 1)
                .Select(group => $"key {group.Key.Key} of {group.Key.Tenant}: "
                    + string.Join(" and ", group.Select(entry => entry.JobId).Distinct())),
        ];
        return CheckResult.From(
            "J4", repeated.Count, $"{repeated.Count} keys reused, {violations.Count} created a second job", violations);
    }
}
