using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Checkers;

/// <summary>
/// Checks rate limits while every edge knows the number of live edges. In any interval, a tenant may be admitted at
/// most its burst plus its rate, plus one request per edge for rounding.
/// </summary>
internal sealed class RateChecker(InvariantChecker checker, Timeline line, double perSecond, int burst, int edges)
{
    private readonly Dictionary<string, List<TimeSpan>> _taken = [];
    private TimeSpan? _settledAt;

    /// <summary>Starts checking, once all edges know the number of live edges.</summary>
    public void Settled() => _settledAt = line.Now;

    /// <summary>Records a token request at an edge and checks the rate.</summary>
    public void RecordRequest(SimProcess edge, string tenant, bool isTaken, int liveEdges)
    {
        if (_settledAt is null || !isTaken) return;
        if (liveEdges != edges)
        {
            edge.Log($"counts {liveEdges} live edges");
            _taken.Clear();
            return;
        }
        if (!_taken.TryGetValue(tenant, out var taken)) _taken.Add(tenant, taken = []);
        taken.Add(line.Now);
        for (var first = 0; first < taken.Count; first++)
        {
            var most = burst + edges + (perSecond * (line.Now - taken[first]).TotalSeconds) + 1;
            if (taken.Count - first > most)
            {
                checker.ReportViolation(
                    "rate", $"{taken.Count - first} requests of {tenant} in {line.Now - taken[first]}");
                return;
            }
        }
    }
}
