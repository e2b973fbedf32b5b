using System.Globalization;
using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>Gaps in availability.</summary>
/// <param name="LongestGap">The longest time without a successful request while requests were being sent.</param>
/// <param name="AfterHealing">Time from the last healing to the next success, or null if either is missing.</param>
internal sealed record Gaps(TimeSpan LongestGap, TimeSpan? AfterHealing)
{
    /// <summary>Measures the gaps for one operation.</summary>
    /// <returns>Null if no request succeeded.</returns>
    public static Gaps? Measure(HistoryIndex facts, string operation)
    {
        var entries = facts.GetEntries(operation).ToList();
        var well = entries.Where(HistoryIndex.IsOk).Select(entry => entry.TNs).Order().ToList();
        if (well.Count == 0) return null;
        var begun = entries.Where(entry => entry.Type is EntryType.Invoke).Select(entry => entry.TNs).ToList();
        List<long> marks = [begun.Min(), .. well, Math.Max(begun.Max(), well[^1])];
        var quiet = RequestSpan.From(facts, Operation.Quiet).ToList();
        var longest = marks.Zip(marks.Skip(1), (one, next) => next - one - Overlap(quiet, one, next)).Max();
        var healed = facts.GetEntries(Operation.Heal).Select(entry => entry.TNs).DefaultIfEmpty(-1).Max();
        var after = well.Where(at => at > healed).Select(at => (long?)(at - healed - Overlap(quiet, healed, at)))
            .FirstOrDefault();
        return new Gaps(Span(longest), healed < 0 || after is null ? null : Span(after.Value));
    }

    private static long Overlap(List<RequestSpan> spans, long fromNs, long toNs) =>
        spans.Sum(span => Math.Max(0, Math.Min(span.ToNs, toNs) - Math.Max(span.FromNs, fromNs)));

    private static TimeSpan Span(long nanoseconds) => TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
}

/// <summary>J7: checks gaps in availability and the time from healing to the first successful request.</summary>
internal static class GapChecker
{
    /// <param name="gapMax">Longest allowed gap.</param>
    /// <param name="recoveryMax">Longest allowed time from healing to the first success.</param>
    public static CheckResult Check(HistoryIndex facts, string operation, TimeSpan gapMax, TimeSpan recoveryMax)
    {
        var judge = $"J7 {operation}";
        if (Gaps.Measure(facts, operation) is not { } gaps)
        {
            var asked = facts.GetEntries(operation).Any();
            return CheckResult.From(judge, 0, "no request succeeded", asked ? ["every request failed"] : []);
        }
        var never = gaps.AfterHealing is null && facts.GetEntries(Operation.Heal).Any();
        List<string> violations = [];
        if (gaps.LongestGap > gapMax) violations.Add($"gap of {Seconds(gaps.LongestGap)} s");
        if (never) violations.Add("no request succeeded after healing");
        if (gaps.AfterHealing > recoveryMax) violations.Add($"{Seconds(gaps.AfterHealing.Value)} s after healing");
        var after = gaps.AfterHealing is { } time ? $"{Seconds(time)} s" : "none";
        return CheckResult.From(
            judge, 1, $"longest gap {Seconds(gaps.LongestGap)} s (limit {Seconds(gapMax)}), first success after "
            + $"healing {after} (limit {Seconds(recoveryMax)})", violations);
    }

    private static string Seconds(TimeSpan span) => span.TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture);
}
