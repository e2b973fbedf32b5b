using Millrace.Bench.Queues;
using Millrace.Core.Tickets;
using Millrace.Engines;

namespace Millrace.Bench.Scale;

/// <summary>Measures queue throughput as the backlog grows.</summary>
internal static class QueueScale
{
    private const int Nodes = 3;
    private const int Cells = 4;
    private const int Tickets = 5_000;
    private const int InFlight = 128;

    public static async Task RunAsync(ScaleRun run, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("millrace-bench-");
        var table = new Table(
            "queue", "backlog", "tickets/s", "own CPU µs/ticket", "broker CPU µs/ticket", "total vs. first row");
        try
        {
            await using (var embedded = await QueueHosts.EmbeddedAsync(
                "SqliteTicketQueue, on disk", Path.Combine(folder.FullName, "disk"), Lane.Bulk))
            {
                // A lane holds one million tickets, including those of the current round.
                int[] depths = run.IsShort ? [0, 20_000] : [0, 10_000, 100_000, 990_000];
                await MeasureAsync(embedded, depths, run.Rounds, table, cancellationToken);
            }
            await using var brokers = await RabbitCluster.StartAsync(
                Path.Combine(folder.FullName, "brokers"), Nodes, cancellationToken);
            await using var rabbit =
                await QueueHosts.RabbitAsync("RabbitTicketQueue, 4 cells", brokers, Cells, Lane.Bulk);
            int[] fewer = run.IsShort ? [0, 10_000] : [0, 10_000, 100_000];
            await MeasureAsync(rabbit, fewer, run.Rounds, table, cancellationToken);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
        table.Print();
    }

    private static async Task MeasureAsync(
        TicketQueueLoop loop, int[] depths, int rounds, Table table, CancellationToken cancellationToken)
    {
        var (waiting, first) = (0, double.NaN);
        await loop.RunAsync(Tickets, InFlight, cancellationToken);
        foreach (var depth in depths)
        {
            await loop.EnqueueAsync(depth - waiting, InFlight, cancellationToken);
            waiting = depth;
            var figures = new QueueRounds(loop);
            for (var round = 0; round < rounds; round++)
                await figures.RunAsync(Tickets, InFlight, TimeProvider.System, cancellationToken);
            var (own, engines) = (Statistics.Median(figures.OwnCpu), Statistics.Median(figures.EngineCpu));
            if (double.IsNaN(first)) first = own + engines;
            table.Add(loop.Name, depth, Statistics.Median(figures.PerSecond), own, engines, (own + engines) / first);
        }
    }
}
