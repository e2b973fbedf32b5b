namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>Prints the measurements of the fleet check as a table.</summary>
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
