using System.Globalization;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>CPU time in seconds, read from /proc.</summary>
/// <param name="Workers">The workers, without their kernels.</param>
/// <param name="Harness">The rest of the check: clients, stand-in kernels, stores and management.</param>
/// <param name="Idle">The time for which the machine's processors were idle.</param>
internal readonly record struct CpuUsage(double Edges, double Workers, double Brokers, double Harness, double Idle)
{
    private const double TicksPerSecond = 100;

    /// <summary>The CPU time of all processes of the check.</summary>
    public double Total => Edges + Workers + Brokers + Harness;

    /// <summary>Reads the time that this process and its descendants have used since they started.</summary>
    public static CpuUsage Read(IEnumerable<int> edges, IEnumerable<int> workers, IEnumerable<int> brokers)
    {
        var all = Directory.EnumerateDirectories("/proc").Select(ReadProcess).OfType<ProcessTime>().ToList();
        var children = all.ToLookup(process => process.Parent);
        var machine = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var roles = new CpuUsage(Sum(edges), Sum(workers), Sum(brokers), 0, Seconds(machine[4]) + Seconds(machine[5]));
        return roles with { Harness = SumTree(all.Single(each => each.Id == Environment.ProcessId)) - roles.Total };

        double Sum(IEnumerable<int> ids) => all.IntersectBy(ids, process => process.Id).Sum(process => process.Seconds);
        double SumTree(ProcessTime process) =>
            process.Seconds + process.ExitedChildrenSeconds + children[process.Id].Sum(SumTree);
    }

    /// <summary>Returns the time used since an earlier reading.</summary>
    public CpuUsage Since(CpuUsage earlier) => new(
        Edges - earlier.Edges, Workers - earlier.Workers, Brokers - earlier.Brokers, Harness - earlier.Harness,
        Idle - earlier.Idle);

    private static ProcessTime? ReadProcess(string folder)
    {
        if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id)) return null;
        try
        {
            var text = File.ReadAllText(Path.Combine(folder, "stat"));
            var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return new ProcessTime(
                id, int.Parse(fields[1], CultureInfo.InvariantCulture), Seconds(fields[11]) + Seconds(fields[12]),
                Seconds(fields[13]) + Seconds(fields[14]));
        }
        catch (Exception exited) when (exited is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static double Seconds(string ticks) => long.Parse(ticks, CultureInfo.InvariantCulture) / TicksPerSecond;

    private sealed record ProcessTime(int Id, int Parent, double Seconds, double ExitedChildrenSeconds);
}
