using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// Statistics of one operation during one phase of a drill. The latencies cover only successful requests.
/// </summary>
/// <param name="Name">"before", "during" or "after".</param>
/// <param name="Begun">Number of completed requests in the phase.</param>
/// <param name="Failed">Number of those requests that did not succeed.</param>
internal sealed record Phase(string Name, int Begun, int Failed, double P50Ms, double P99Ms, double WorstMs)
{
    private const double NsPerMs = 1_000_000;
    private static readonly string[] Names = ["before", "during", "after"];

    /// <summary>Returns three phases: before the first fault, until the last healing, and after it.</summary>
    public static IReadOnlyList<Phase> From(HistoryIndex facts, string operation)
    {
        var faults = facts.Entries.Where(entry => entry.F is Operation.Fault or Operation.Heal)
            .Select(entry => entry.TNs).DefaultIfEmpty(long.MaxValue).ToList();
        var (from, to) = (faults.Min(), faults.Max());
        var ends = RequestSpan.From(facts, operation)
            .ToLookup(span => span.ToNs < from ? "before" : span.FromNs > to ? "after" : "during");
        return [.. Names.Select(name => Create(name, [.. ends[name]]))];
    }

    private static Phase Create(string name, List<RequestSpan> spans)
    {
        var well = spans.Where(span => span.Type is EntryType.Ok)
            .Select(span => (span.ToNs - span.FromNs) / NsPerMs).Order().ToList();
        return new Phase(name, spans.Count, spans.Count - well.Count, At(well, 0.5), At(well, 0.99), At(well, 1));
    }

    private static double At(List<double> sorted, double share) =>
        sorted.Count == 0 ? 0 : sorted[Math.Min(sorted.Count - 1, (int)(share * sorted.Count))];
}

/// <summary>The start time, end time and result of a request.</summary>
internal sealed record RequestSpan(long FromNs, long ToNs, EntryType Type)
{
    /// <summary>
    /// Returns the requests of an operation by pairing each Invoke entry with the same process's next entry.
    /// </summary>
    public static IEnumerable<RequestSpan> From(HistoryIndex facts, string operation)
    {
        var begun = new Dictionary<string, long>();
        foreach (var entry in facts.GetEntries(operation))
        {
            if (entry.Type is EntryType.Invoke) begun[entry.Process] = entry.TNs;
            else if (begun.Remove(entry.Process, out var from))
                yield return new RequestSpan(from, entry.TNs, entry.Type);
        }
    }
}
