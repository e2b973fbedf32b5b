namespace Millrace.Bench;

/// <summary>Measures this process's CPU time, which other programs distort less than elapsed time.</summary>
internal static class ProcessCpu
{
    public static double Seconds => Environment.CpuUsage.TotalTime.TotalSeconds;

    public static double Measure(Action work)
    {
        var start = Seconds;
        work();
        return Seconds - start;
    }
}
