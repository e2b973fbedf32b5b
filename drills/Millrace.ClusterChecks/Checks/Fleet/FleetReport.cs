namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>Prints the measurements of the fleet check.</summary>
internal static class FleetReport
{
    /// <summary>With fewer cores, the CPU also limits the phases with long conversions.</summary>
    private const double CoresMin = 1.6;

    public static void Print(FleetSamples samples, FleetHistory history)
    {
        Console.Out.WriteLine(
            "                              busy  latency, ms     CPU time per request, ms    cores        channels"
            + "  edge-1");
        Console.Out.WriteLine(
            "phase           requests/s kernels    p50   p99   edge worker brokers harness  used  idle    opened/s"
            + "      MB");
        PrintRow("short, light", samples.Light, history);
        foreach (var sample in samples.Calibration) PrintRow("short, 1 edge", sample, history);
        foreach (var sample in samples.CpuBound) PrintRow("short, 3 edges", sample, history);
        PrintRow("long, 1 edge", samples.OneEdge, history);
        PrintRow("long, 3 edges", samples.Steady, history);
        PrintRow("long, 1 killed", samples.AfterKill, history);
        var cores = new[] { samples.OneEdge, samples.Steady, samples.AfterKill }.Min(sample => sample.AvailableCores);
        if (cores < CoresMin)
            Console.Out.WriteLine($"Only {cores:0.0} cores were available. Repeat the check on an idle machine.");
    }

    /// <summary>
    /// Compares the measured limits with those that <c>millrace capacity</c> predicts. This is a benchmark without a
    /// threshold, because the difference depends on how much the machine's speed varies during the run.
    /// </summary>
    public static async Task PrintPlanAsync(string program, FleetSamples samples, FleetHistory history)
    {
        var plan = new FleetPlan(
            program, samples.Calibration,
            samples.Calibration.Sum(sample => history.GetRate(sample.Window) * sample.Window.Seconds));
        Console.Out.WriteLine("benchmark of the capacity planner:");
        await PrintLimitAsync("kernel-bound", FleetScenario.LongSleep, [samples.Steady]);
        await PrintLimitAsync("CPU-bound", FleetScenario.ShortSleep, samples.CpuBound);

        async Task PrintLimitAsync(string limit, TimeSpan sleep, IReadOnlyList<FleetSample> periods)
        {
            var measured = periods.Average(sample => history.GetRate(sample.Window));
            var cores = periods.Average(sample => sample.AvailableCores);
            var predicted = await plan.PredictAsync(sleep, cores, isCalibrated: true);
            var byDefault = await plan.PredictAsync(sleep, cores, isCalibrated: false);
            Console.Out.WriteLine(
                $"  {limit} limit: {measured:0} requests/s measured, {predicted:0} planned "
                + $"({byDefault:0} with the default costs)");
        }
    }

    private static void PrintRow(string phase, FleetSample sample, FleetHistory history)
    {
        var (window, cpu) = (sample.Window, sample.Cpu);
        var rate = history.GetRate(window);
        var scale = 1000 / (rate * window.Seconds);
        Console.Out.WriteLine(
            $"{phase,-16}{rate,10:0}{history.GetUsefullyBusy(window),8:0}"
            + $"{1000 * history.GetLatency(window, 0.5),7:0}{1000 * history.GetLatency(window, 0.99),6:0}"
            + $"{cpu.Edges * scale,7:0.00}{cpu.Workers * scale,7:0.00}{cpu.Brokers * scale,8:0.00}"
            + $"{cpu.Harness * scale,8:0.00}{cpu.Total / window.Seconds,6:0.00}{cpu.Idle / window.Seconds,6:0.00}"
            + $"{sample.Channels / window.Seconds,12:0.0}{sample.EdgeBytes / 1e6,8:0}");
    }
}
