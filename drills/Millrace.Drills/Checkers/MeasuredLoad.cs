namespace Millrace.Drills.Checkers;

/// <summary>The capacity of a region, and the background load that a drill derives from it.</summary>
/// <param name="Capacity">Successful conversions per second when every client always has a request in flight.</param>
/// <param name="Clients">Number of clients in that measurement.</param>
/// <param name="PlannedPerSecond">The conversions and jobs per second that the drill sends if capacity allows.</param>
internal sealed record MeasuredLoad(double Capacity, int Clients, double PlannedPerSecond)
{
    /// <summary>The other half of the capacity restarts processes and clears the backlog after a fault.</summary>
    public const double ShareMax = 0.5;

    // With less load, too few requests would meet the fault to test a guarantee.
    private const double ScaleMin = 0.1;

    /// <summary>The factor by which the drill's rates are multiplied, from 0.1 to 1.</summary>
    public double Scale => Math.Clamp(AffordableScale, ScaleMin, 1);

    public double PerSecond => Scale * PlannedPerSecond;

    /// <summary>Whether even the smallest useful load exceeds <see cref="ShareMax"/> of the capacity.</summary>
    public bool IsTooSlow => AffordableScale < ScaleMin;

    /// <summary>The mean latency while the capacity was measured, by Little's law.</summary>
    public double SaturatedMs => 1000 * Clients / Capacity;

    private double AffordableScale => ShareMax * Capacity / PlannedPerSecond;
}
