using Millrace.Region.Load;
using Millrace.Region.Watch;

namespace Millrace.Cluster.Checks;

/// <summary>Sends 100 requests per second while the queue leader is killed, and again while it is paused.</summary>
internal static class FailoverCheck
{
    private const int PerSecond = 100;
    private const int Seconds = 30;
    private const int Tenants = 50;
    private const string Query = "width=200";
    private static readonly TimeSpan FaultAt = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan HangFor = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan KilledWorst = TimeSpan.FromSeconds(3);

    // Connections to a paused node are closed after two missed heartbeats (5 s each by default).
    private static readonly TimeSpan PausedWorst = TimeSpan.FromSeconds(14.5);

    public static async Task<Verdict> RunAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var verdict = new Verdict("failover");
        await WarmUp.RunAsync(context, verdict, cancellationToken);
        await PartAsync("killed", KilledWorst, async () =>
        {
            var leader = await Leaders.BusiestAsync(context.Region.Brokers);
            await leader.KillAsync();
            await Task.Delay(HangFor, context.Time, cancellationToken);
            await leader.StartAsync(cancellationToken);
        });
        await PartAsync("paused", PausedWorst, async () =>
        {
            var leader = await Leaders.BusiestAsync(context.Region.Brokers);
            leader.Pause();
            await Task.Delay(HangFor, context.Time, cancellationToken);
            leader.Resume();
        });
        return verdict;

        async Task PartAsync(string harm, TimeSpan worstMax, Func<Task> harmAsync)
        {
            using var balancer = new Balancer(() => context.EdgeAddresses, RequestTimeout, context.Time);
            var load = ClosedLoop.AtRateAsync(
                PerSecond * Seconds, PerSecond,
                index => balancer.ConvertAsync(
                    context.Photos.Smallest, Query, $"tenant-{index % Tenants}", cancellationToken),
                context.Time);
            await Task.Delay(FaultAt, context.Time, cancellationToken);
            await harmAsync();
            var answers = await load;
            Console.Out.WriteLine($"leader {harm}: {Summary.Format(answers)}");
            var failed = answers.Count(answer => !answer.IsConverted);
            var worst = answers.Max(answer => answer.Took);
            verdict.Expect(failed == 0, $"leader {harm}: {failed} of {answers.Count} requests failed");
            verdict.Expect(worst <= worstMax, $"leader {harm}: the slowest request took {worst.TotalSeconds:0.0} s");
        }
    }
}
