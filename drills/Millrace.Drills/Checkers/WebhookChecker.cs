using System.Globalization;
using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// Checks that every finished job has at least one webhook, correctly signed, sent to its own tenant and always with
/// the same message ID, and that there are no webhooks for other jobs.
/// </summary>
internal static class WebhookChecker
{
    public static CheckResult Check(HistoryIndex facts)
    {
        var heard = facts.GetEntries(Operation.Webhook).Where(HistoryIndex.IsOk).ToLookup(entry => entry.JobId);
        var ended = facts.Ends.SelectMany(job => job.Take(1)).ToList();
        var known = ended.Select(end => end.JobId).ToHashSet();
        List<string> violations =
        [
            .. ended.SelectMany(end => FindViolations(end, [.. heard[end.JobId]])),
            .. heard.Where(job => !known.Contains(job.Key)).Select(job => $"job {job.Key}: webhook without an outcome"),
            .. facts.GetEntries(Operation.Webhook).Where(entry => entry.Type is EntryType.Fail)
                .Select(entry => $"message {entry.Index} to {entry.Tenant}: invalid signature"),
        ];
        var again = heard.Count(job => job.Count() > 1);
        return CheckResult.From(
            "webhooks", ended.Count, string.Create(
                CultureInfo.InvariantCulture,
                $"{ended.Count(end => heard[end.JobId].Any())} of {ended.Count} finished jobs had a webhook, {again} "
                + $"more than once; {violations.Count} violations"),
            violations);
    }

    private static IEnumerable<string> FindViolations(HistoryEntry end, List<HistoryEntry> heard)
    {
        if (heard.Count == 0) yield return $"job {end.JobId}: {end.Status}, but no webhook was received";
        if (heard.Select(entry => entry.Key).Distinct().Count() > 1)
            yield return $"job {end.JobId}: webhooks with different message IDs";
        if (heard.Exists(entry => entry.Tenant != end.Tenant)) yield return $"job {end.JobId}: sent to another tenant";
    }
}
