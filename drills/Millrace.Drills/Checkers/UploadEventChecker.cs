using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// Checks that every upload was acknowledged, that its event arrived with the file's hash and always with the same
/// message ID, and that one job prepared its size. No other path may have an event.
/// </summary>
internal static class UploadEventChecker
{
    public static CheckResult Check(HistoryIndex facts)
    {
        var uploads = facts.GetEntries(Operation.Store).ToLookup(entry => entry.Key);
        var events = facts.GetEntries(Operation.Stored).ToLookup(entry => entry.Key);
        var jobs = facts.GetEntries(Operation.Prepare).ToLookup(entry => entry.Key);
        List<string> violations =
        [
            .. uploads.SelectMany(each => FindViolations([.. each], [.. events[each.Key]], jobs[each.Key].Count())
                .Select(violation => $"{each.Key}: {violation}")),
            .. events.Where(heard => !uploads.Contains(heard.Key)).Select(heard => $"{heard.Key}: never uploaded"),
        ];
        var text = $"{events.Count} of {uploads.Count} uploads had an event; {violations.Count} violations";
        return CheckResult.From("upload events", uploads.Count, text, violations) with { IsSafetyRule = true };
    }

    private static IEnumerable<string> FindViolations(List<HistoryEntry> attempts, List<HistoryEntry> events, int jobs)
    {
        if (attempts.Find(HistoryIndex.IsOk) is not { } upload)
        {
            yield return $"never acknowledged: {attempts[^1].Status} {attempts[^1].Error}";
            yield break;
        }
        if (events.Count == 0) yield return "acknowledged, but no event was received";
        if (events.DistinctBy(heard => heard.JobId).Count() > 1) yield return "events with different message IDs";
        if (events.Exists(heard => (heard.Tenant, heard.Sha256) != (upload.Tenant, upload.Sha256)))
            yield return "its event has another tenant or another hash";
        if (events.Find(heard => heard.Error.Length > 0) is { } failed) yield return $"not prepared: {failed.Error}";
        if (jobs != 1) yield return $"prepared by {jobs} jobs";
    }
}
