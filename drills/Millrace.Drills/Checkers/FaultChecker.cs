using System.Globalization;
using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// Checks that there is evidence that the faults took effect. Without evidence, a drill proves nothing.
/// </summary>
internal static class FaultChecker
{
    // Above this number, faults are summarized as counts.
    private const int EachMax = 12;

    /// <param name="tracelessShareMax">
    /// Fraction of the faults that may lack evidence, because some random faults have no effect.
    /// </param>
    public static CheckResult Check(HistoryIndex facts, double tracelessShareMax = 0)
    {
        var faults = facts.GetEntries(Operation.Fault).ToList();
        var ends = faults.Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var traced = ends.Count(HistoryIndex.IsOk);
        var begun = faults.Count(entry => entry.Type is EntryType.Invoke);
        var told = ends.Count <= EachMax
            ? ends.Select(entry => $"{entry.Key}: {entry.Status}{entry.Error}")
            : ends.CountBy(entry => (entry.Key, IsTraced: HistoryIndex.IsOk(entry)))
                .OrderBy(kind => kind.Key.Key, StringComparer.Ordinal)
                .Select(kind => string.Create(
                    CultureInfo.InvariantCulture,
                    $"{kind.Key.Key} {kind.Value} times{(kind.Key.IsTraced ? "" : " without evidence")}"));
        var state = traced > 0 && begun - traced <= begun * tracelessShareMax
            ? CheckState.Holds : CheckState.Unknown;
        return new CheckResult("faults", state, $"{traced} of {begun} took effect: {string.Join("; ", told)}", []);
    }
}
