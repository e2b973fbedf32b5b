using Millrace.Drills.Faults;
using Millrace.Drills.Running;

namespace Millrace.Drills.Soak;

/// <summary>Injects one fault on one host every 20 seconds. Every two minutes contain each kind of fault.</summary>
internal sealed class SoakFaults(DrillContext context, Random random)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    private const int DegradedSeconds = 15;
    private const int PauseSecondsMax = 10;
    private const int KillSeconds = 8;
    private const double Loss = 0.1;
    private const double CpuFraction = 0.1;

    // Edges and workers are listed more than once, because they handle every conversion.
    private static readonly string[] AllRoles =
        ["edge", "edge", "edge", "worker", "worker", "worker", "broker", "webhooks", "manage", "bill"];

    private static readonly string[] ServingRoles = ["edge", "worker", "broker"];

    public async Task RunAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        var kinds = new ShuffledCycle<Func<(IFault Fault, int Seconds)>>(CreateKinds(), random);
        var start = context.Time.GetTimestamp();
        for (var end = Interval; end <= length; end += Interval)
        {
            var (fault, seconds) = kinds.Next()();
            await context.InjectAsync(fault, seconds, cancellationToken);
            // A slow restart delays the next fault, so that faults never overlap.
            var remaining = end - context.Time.GetElapsedTime(start);
            await context.WaitAsync(Math.Max(0, remaining.TotalSeconds), cancellationToken);
        }
    }

    private Func<(IFault, int)>[] CreateKinds() =>
    [
        On(AllRoles, target => (new RestartFault(target.Name, () => context.Region.RestartAsync(target.Name)), 0)),
        On(AllRoles, target => (new PauseFault(target) { IncludesChildren = true }, random.Next(PauseSecondsMax) + 1)),
        On(ServingRoles, target => (PacketFault.Loss(Loss, [target.Host]), DegradedSeconds)),
        On(ServingRoles, target =>
            (new SlowDiskFault(target, context.Region.Disks[target.Host.Name]), DegradedSeconds)),
        On(["worker"], target => (new KernelKillFault(target), KillSeconds)),
        On(ServingRoles, target => (new CpuCapFault(target, CpuFraction), DegradedSeconds)),
    ];

    private Func<(IFault, int)> On(string[] roles, Func<Target, (IFault, int)> create)
    {
        var cycle = new ShuffledCycle<string>(roles, random);
        return () => create(SelectTarget(cycle.Next()));
    }

    private Target SelectTarget(string role)
    {
        var targets = context.Region.Region.Roles.Select(process => context.Region.Role(process.Name))
            .Concat(context.Region.BrokerTargets)
            .Where(target => target.Host.Name.StartsWith(role, StringComparison.Ordinal)).ToList();
        return targets[random.Next(targets.Count)];
    }
}
