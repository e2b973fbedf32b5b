using Millrace.Engines;
using Millrace.Region.Load;
using Millrace.Region.Watch;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Runs 2,000 conversions at concurrency 16 while the queue leader is killed and restarted, a worker is killed and an
/// edge is drained. No request may fail, and each tenant's tickets must be delivered in order.
/// </summary>
internal static class LossPart
{
    private const int Requests = 2000;
    private const int Concurrency = 16;
    private const int Tenants = 8;
    private const int KillLeaderAt = 300;
    private const int RestartLeaderAt = 800;
    private const int KillWorkerAt = 1100;
    private const int RestartWorkerAt = 1400;
    private const int DrainEdgeAt = 1600;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    public static async Task RunAsync(CheckContext context, Verdict verdict, CancellationToken cancellationToken)
    {
        using var balancer = new Balancer(() => context.EdgeAddresses, RequestTimeout, context.Time);
        var losses = new FaultSequence(context, cancellationToken);
        Console.Out.WriteLine($"{Requests} conversions, concurrency {Concurrency}:");
        var answers = await ClosedLoop.RunAsync(
            Requests, Concurrency,
            index => balancer.ConvertAsync(
                context.Photos[index], "width=300&format=jpeg", $"tenant-{index % Tenants}", cancellationToken),
            losses.OnProgress);
        await losses.EndAsync();
        Console.Out.WriteLine("  " + Summary.Format(answers));
        foreach (var bad in answers.Where(answer => !answer.IsConverted))
            Console.Out.WriteLine($"  {bad.Status} {bad.Code}: job {bad.Job} of {bad.Tenant}");
        var failed = answers.Count(answer => !answer.IsConverted);
        verdict.Expect(failed == 0, $"{failed} of {Requests} requests failed");
        verdict.Expect(losses.Happened.Count == 5, $"injected faults: {string.Join(", ", losses.Happened)}");
        VerifyOrder(context, verdict);
    }

    private static void VerifyOrder(CheckContext context, Verdict verdict)
    {
        var logs = context.Region.Edges.Concat(context.Region.Workers).Select(role => role.Start.LogPath);
        var order = TicketOrderChecker.Check(
            logs.SelectMany(File.ReadLines).Select(TicketTrace.Read).OfType<TicketTrace>());
        verdict.Expect(
            order is { Violations: 0, Pairs: > 0 },
            $"{order.Violations} of {order.Pairs} ticket pairs of the same tenant and lane were delivered out of order "
            + $"({order.Tickets} tickets; {order.Redelivered} were redelivered and not checked)");
    }

    /// <summary>Injects the faults in sequence as the load progresses.</summary>
    private sealed class FaultSequence(CheckContext context, CancellationToken cancellationToken)
    {
        private Task _last = Task.CompletedTask;
        private RabbitNode? _leader;

        public List<string> Happened { get; } = [];

        public void OnProgress(int count)
        {
            Func<Task>? harm = count switch
            {
                KillLeaderAt => KillLeaderAsync,
                RestartLeaderAt => RestartLeaderAsync,
                KillWorkerAt => KillWorkerAsync,
                RestartWorkerAt => RestartWorkerAsync,
                DrainEdgeAt => DrainEdgeAsync,
                _ => null,
            };
            if (harm is not null) _last = After(_last, harm);
        }

        public Task EndAsync() => _last;

        private static async Task After(Task before, Func<Task> harm)
        {
            await before;
            await harm();
        }

        private async Task KillLeaderAsync()
        {
            _leader = await Leaders.BusiestAsync(context.Region.Brokers);
            await _leader.KillAsync();
            Note($"leader {_leader.Name} killed");
        }

        private async Task RestartLeaderAsync()
        {
            await _leader!.StartAsync(cancellationToken);
            Note($"{_leader.Name} restarted");
        }

        private async Task KillWorkerAsync()
        {
            await context.Region.Workers[0].KillAsync();
            Note($"{context.Region.Workers[0].Name} killed");
        }

        private async Task RestartWorkerAsync()
        {
            var worker = await context.Region.RestartAsync(context.Region.Workers[0], cancellationToken);
            Note($"{worker.Name} restarted");
        }

        private async Task DrainEdgeAsync()
        {
            var edge = context.Region.Edges[^1];
            var exitCode = await edge.StopAsync();
            context.Withdrawn = [edge.Name];
            if (exitCode == 0) Note($"{edge.Name} drained");
        }

        private void Note(string text)
        {
            Console.Out.WriteLine("  " + text);
            Happened.Add(text);
        }
    }
}
