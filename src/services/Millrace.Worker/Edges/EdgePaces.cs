namespace Millrace.Worker.Edges;

/// <summary>
/// Tracks this worker's relative slowness as reported by each connected edge. The value is the worker's conversion time
/// per megapixel divided by the fleet median. Thread-safe.
/// </summary>
public sealed class EdgePaces
{
    private readonly Dictionary<string, double> _reported = new(StringComparer.Ordinal);
    private double _median = 1;

    /// <summary>
    /// The highest value that most edges agree on, or 1 if there are no reports. Each edge may report a different third
    /// of the workers as slow, so trusting a single edge could throttle the whole fleet.
    /// </summary>
    public double Median => Volatile.Read(ref _median);

    /// <summary>Records the value reported by an edge.</summary>
    public void Update(string edge, double ofMedian)
    {
        if (double.IsFinite(ofMedian) && ofMedian > 0) Change(() => _reported[edge] = ofMedian);
    }

    /// <summary>Removes an edge's value when the session with that edge ends.</summary>
    public void Remove(string edge) => Change(() => _reported.Remove(edge));

    // The median is read several times per ticket, and changes rarely.
    private void Change(Action change)
    {
        lock (_reported)
        {
            change();
            Volatile.Write(ref _median, _reported.Values.Order().Skip((_reported.Count - 1) / 2).FirstOrDefault(1));
        }
    }
}
