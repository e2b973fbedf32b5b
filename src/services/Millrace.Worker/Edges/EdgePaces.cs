using System.Collections.Concurrent;

namespace Millrace.Worker.Edges;

/// <summary>
/// Tracks this worker's relative slowness as reported by each connected edge. The value is the worker's conversion time
/// per megapixel divided by the fleet median. Thread-safe.
/// </summary>
public sealed class EdgePaces
{
    private readonly ConcurrentDictionary<string, double> _reported = new(StringComparer.Ordinal);

    /// <summary>
    /// The highest value that most edges agree on, or 1 if there are no reports. Each edge may report a different third
    /// of the workers as slow, so trusting a single edge could throttle the whole fleet.
    /// </summary>
    public double Median
    {
        get
        {
            var sorted = _reported.Select(report => report.Value).Order().ToArray();
            return sorted.Length == 0 ? 1 : sorted[(sorted.Length - 1) / 2];
        }
    }

    /// <summary>Records the value reported by an edge.</summary>
    public void Update(string edge, double ofMedian)
    {
        if (double.IsFinite(ofMedian) && ofMedian > 0) _reported[edge] = ofMedian;
    }

    /// <summary>Removes an edge's value when the session with that edge ends.</summary>
    public void Remove(string edge) => _reported.TryRemove(edge, out _);
}
