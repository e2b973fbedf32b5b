namespace Millrace.Plan;

/// <summary>A server type or a store in a capacity plan.</summary>
/// <param name="Needs">The resources used at peak load, across all servers.</param>
/// <param name="Limit">The unit of the resource that saturates first.</param>
/// <param name="HoldsTo">
/// The requests per second at which that resource saturates with one server down, or infinity if it never does.
/// </param>
internal sealed record PlanPart(string Name, IReadOnlyList<PlanNeed> Needs, string Limit, double HoldsTo)
{
    /// <summary>The number of servers, including one spare. 0 for a store.</summary>
    public int Servers { get; init; }

    /// <summary>The number of servers that meets the load target, which may exceed a given number.</summary>
    public int ServersNeeded { get; init; }

    /// <summary>The requests per second at which the resource saturates while all servers are running.</summary>
    public double HoldsToAllUp { get; init; } = HoldsTo;

    /// <summary>Creates a part that consists of a single instance.</summary>
    public static PlanPart Create(string name, double rps, params PlanNeed[] needs)
    {
        var limit = needs.MaxBy(need => need.Load)!;
        return new PlanPart(name, needs, limit.Unit, rps / limit.Load);
    }
}

/// <summary>The demand for one resource at peak load.</summary>
/// <param name="Capacity">The capacity of one server or of the store, or 0 if it is unknown.</param>
internal sealed record PlanNeed(string Unit, double Amount, double Capacity)
{
    /// <summary>The number of servers or stores that the demand would occupy completely.</summary>
    public double Load => Capacity == 0 ? 0 : Amount / Capacity;
}
