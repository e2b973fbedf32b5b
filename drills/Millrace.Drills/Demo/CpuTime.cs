using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Engines;

namespace Millrace.Drills.Demo;

/// <summary>
/// The machine's CPU time in clock ticks. It shows whether other programs competed with the region during a fault,
/// which latencies cannot show because the fault also raises them.
/// </summary>
/// <param name="Own">The time used by this program and its descendants.</param>
internal readonly record struct CpuTime(long Total, long Idle, long Own)
{
    private const double OthersShareMax = 0.2;
    private const double IdleShareMin = 0.2;

    public static CpuTime Read()
    {
        // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
        var ticks = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9]
            .Select(field => long.Parse(field, CultureInfo.InvariantCulture)).ToList();
        var own = ProcessTree.SelfAndDescendants(Environment.ProcessId).Sum(ProcessTree.GetCpuTicks);
        return new CpuTime(ticks.Sum(), ticks[3] + ticks[4], own);
    }

    /// <summary>Returns unknown if other programs have kept the machine busy since an earlier reading.</summary>
    public CheckResult Check(CpuTime earlier)
    {
        var total = (double)(Total - earlier.Total);
        var idle = (Idle - earlier.Idle) / total;
        var others = 1 - idle - ((Own - earlier.Own) / total);
        var text = FormattableString.Invariant($"other programs used {others:0%} of the CPU, {idle:0%} was idle");
        return others > OthersShareMax && idle < IdleShareMin
            ? new CheckResult(SaturationChecker.Name, CheckState.Unknown, $"saturated machine ({text})", [])
            : new CheckResult(SaturationChecker.Name, CheckState.Holds, text, []);
    }
}
