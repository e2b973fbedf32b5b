using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Load;

/// <summary>The outcomes and latencies of a group of requests.</summary>
internal sealed class LoadTally
{
    private readonly Dictionary<SimProcess, int> _inFlight = [];
    private readonly List<TimeSpan> _latencies = [];

    public int Sent { get; private set; }

    /// <summary>The number of responses with each outcome.</summary>
    public SortedDictionary<string, int> Outcomes { get; } = new(StringComparer.Ordinal);

    public int Converted => Outcomes.GetValueOrDefault("converted");

    /// <summary>The number of requests that were in flight on an edge when it was killed.</summary>
    public int LostWithEdge => _inFlight.Where(edge => !edge.Key.IsAlive).Sum(edge => edge.Value);

    /// <summary>The number of all other requests that got an error or no response.</summary>
    public int Failed => Sent - LostWithEdge - Converted;

    public void RecordRequest(SimProcess edge)
    {
        Sent++;
        _inFlight[edge] = _inFlight.GetValueOrDefault(edge) + 1;
    }

    public void RecordResponse(SimProcess edge, string outcome, TimeSpan latency)
    {
        _inFlight[edge]--;
        Outcomes[outcome] = Outcomes.GetValueOrDefault(outcome) + 1;
        _latencies.Add(latency);
    }

    public int CountSlowerThan(TimeSpan limit) => _latencies.Count(latency => latency > limit);

    /// <summary>Returns a quantile of the latencies of all responses, in milliseconds.</summary>
    public double GetLatencyMs(double quantile) =>
        _latencies.Order().ElementAt((int)(quantile * (_latencies.Count - 1))).TotalMilliseconds;
}
