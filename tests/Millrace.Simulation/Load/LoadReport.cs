using static System.FormattableString;

namespace Millrace.Simulation.Load;

/// <summary>The simulations under load that <c>./dev simulate --load</c> selects.</summary>
internal enum LoadKind
{
    Target,
    Cost,
    Mechanisms,
}

/// <summary>Runs a simulation under load and prints its figures.</summary>
internal static class LoadReport
{
    private const int CostRequests = 100_000;
    private const int MechanismSeeds = 2;
    private static readonly int[] SlowMs = [300, 1_000, 3_000, 10_000];

    /// <returns>Whether the run met its requirements.</returns>
    public static bool Run(LoadKind kind, TextWriter output)
    {
        if (kind == LoadKind.Target) return RunTarget(output);
        if (kind == LoadKind.Cost) return CompareCosts(output);
        CompareMechanisms(output);
        return true;
    }

    private static bool RunTarget(TextWriter output)
    {
        var target = new DesignTarget();
        output.WriteLine($"Simulating {target}.");
        var (requests, poison, crashes, tenants, broken) = target.RunWithFaults();
        output.WriteLine(Invariant($"{requests.Sent} requests of {tenants} tenants: {Format(requests)}."));
        output.WriteLine(Invariant($"{requests.LostWithEdge} were lost with the edge, and {requests.Failed} failed."));
        output.WriteLine(Invariant($"Latency: median {requests.GetLatencyMs(0.5):0} ms, ")
            + Invariant($"p99 {requests.GetLatencyMs(0.99):0} ms, maximum {requests.GetLatencyMs(1):0} ms."));
        output.WriteLine(Invariant($"The poison image crashed {crashes} kernels: {Format(poison)}."));
        output.WriteLine(broken is null ? "Passed. Usage is exact." : $"Violated '{broken.Invariant}': {broken.What}");
        return broken is null;
    }

    // The CPU time also depends on the processor's caches and on other programs, so only the counts decide.
    private static bool CompareCosts(TextWriter output)
    {
        // Compiles the code, so that the first measurement does not include the compiler.
        new DesignTarget(PerSecond: 100, Tenants: 100, Seconds: 10).MeasureCost();
        var (low, high) = (Measure(100), Measure(10_000));
        output.WriteLine(Invariant($"Ratio of the CPU times: {high.CpuMicroseconds / low.CpuMicroseconds:0.00}."));
        return !high.HasGrownFrom(low);

        RequestCost Measure(int perSecond)
        {
            var target = new DesignTarget(perSecond, Seconds: CostRequests / perSecond);
            var cost = target.MeasureCost();
            output.WriteLine(Invariant($"{target}: {cost.CpuMicroseconds:0} µs of CPU time, ")
                + Invariant($"{cost.AllocatedBytes:0} bytes and {cost.Events:0.0} events per request."));
            return cost;
        }
    }

    private static void CompareMechanisms(TextWriter output)
    {
        var faults = MechanismComparison.Faults;
        output.WriteLine($"Requests slower than {string.Join(" / ", SlowMs)} ms, and failed requests:");
        output.WriteLine($"| Switched off | {string.Join(" | ", faults.Select(fault => fault.Name))} |");
        foreach (var (name, setup) in MechanismComparison.Variants)
        {
            var cells = faults.Select(fault => Summarize([.. Enumerable.Range(1, MechanismSeeds)
                .Select(seed => MechanismComparison.Run(seed, setup, fault.Inject))]));
            output.WriteLine($"| {name} | {string.Join(" | ", cells)} |");
        }
    }

    private static string Summarize(LoadTally[] runs)
    {
        var slow = SlowMs.Select(ms => runs.Sum(run => run.CountSlowerThan(TimeSpan.FromMilliseconds(ms))));
        return Invariant($"{string.Join(" / ", slow)}, {runs.Sum(run => run.Failed)}");
    }

    private static string Format(LoadTally tally) =>
        string.Join(", ", tally.Outcomes.Select(outcome => Invariant($"{outcome.Value} {outcome.Key}")));
}
