using Millrace.Drills.History;
using static System.FormattableString;

namespace Millrace.Drills.Checkers;

/// <summary>Checks the fraction of failed conversions and lists the reasons.</summary>
internal static class FailureRateChecker
{
    /// <param name="shareMax">The limit, or null to report the fraction without a verdict.</param>
    public static CheckResult Check(HistoryIndex facts, double? shareMax)
    {
        var ends = facts.GetEntries(Operation.Convert).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var failed = ends.Where(entry => !HistoryIndex.IsOk(entry)).ToList();
        var reasons = failed.CountBy(entry => $"{entry.Status} {entry.Error}".Trim())
            .OrderByDescending(reason => reason.Value).Select(reason => $"{reason.Key}: {reason.Value}").ToList();
        var share = ends.Count == 0 ? 0 : (double)failed.Count / ends.Count;
        var limit = shareMax is null ? "" : Invariant($", limit {shareMax:0.0 %}");
        var text = Invariant($"{failed.Count} of {ends.Count} conversions failed ({share:0.0 %}{limit}) ");
        text = (text + string.Join(", ", reasons)).TrimEnd();
        if (shareMax is null) return new CheckResult("responses", CheckState.Measured, text, reasons);
        var state = ends.Count == 0 ? CheckState.Unknown
            : share > shareMax ? CheckState.Broken : CheckState.Holds;
        return new CheckResult("responses", state, text, reasons);
    }
}
