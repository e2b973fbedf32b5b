using Millrace.Core.Plans;

namespace Millrace.Edge.Admission.State;

/// <summary>
/// A tenant's quota at one edge: the tenant's regional limits divided by the number of live edges. Counts are rounded
/// up, so the edges together can exceed each limit by at most one per edge.
/// </summary>
/// <param name="PerSecond">The sustained number of requests per second. Greater than 0.</param>
/// <param name="Burst">The number of requests allowed in a burst after an idle period. At least 1.</param>
/// <param name="InFlight">Maximum number of concurrent conversions in each lane. At least 1.</param>
/// <param name="JobsOpen">Maximum number of unfinished durable jobs accepted by this edge. At least 1.</param>
public readonly record struct TenantQuota(double PerSecond, int Burst, int InFlight, int JobsOpen)
{
    private static readonly TimeSpan IntervalMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan FillMax = TimeSpan.FromDays(100_000);

    /// <summary>The time needed to replenish one token, from 100 ns to one day.</summary>
    public TimeSpan Interval
    {
        get
        {
            var seconds = Math.Min(1 / PerSecond, IntervalMax.TotalSeconds);
            return TimeSpan.FromTicks(Math.Max(1, (long)(seconds * TimeSpan.TicksPerSecond)));
        }
    }

    /// <summary>The time needed to refill an empty bucket.</summary>
    public TimeSpan Fill => Burst < FillMax / Interval ? Interval * Burst : FillMax;

    /// <summary>Computes one edge's quota from a tenant's regional limits.</summary>
    /// <param name="liveEdges">The number of edges that share the limits. Values below 1 are treated as 1.</param>
    public static TenantQuota From(TenantLimits limits, int liveEdges)
    {
        var edges = Math.Max(1, liveEdges);
        return new(
            limits.RequestsPerSecond / edges, DivideRoundingUp(limits.Burst, edges),
            DivideRoundingUp(limits.InFlight, edges),
            DivideRoundingUp(limits.JobsOpen, edges));
    }

    // Rounds up. For example, a limit of three across two edges gives each edge two.
    private static int DivideRoundingUp(int whole, int edges) => (int)((Math.Max(1L, whole) + edges - 1) / edges);
}
