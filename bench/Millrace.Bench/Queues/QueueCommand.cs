using System.CommandLine;
using Millrace.Core.Tickets;
using Millrace.Engines;

namespace Millrace.Bench.Queues;

/// <summary>
/// Measures throughput and CPU time per ticket for the embedded queue, the RabbitMQ queue and plain RabbitMQ.Client.
/// </summary>
internal static class QueueCommand
{
    private const int WholeRounds = 10;
    private const int BriefRounds = 3;
    private const int WarmUpTickets = 3_000;
    private const int Cells = 4;
    private const int Nodes = 3;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per queue", WholeRounds, BriefRounds);

    private static readonly Option<int> Tickets = new("--tickets")
    {
        Description = "Number of tickets per round.",
        DefaultValueFactory = _ => 10_000,
    };

    private static readonly Option<int> InFlight = new("--in-flight")
    {
        Description = "Number of concurrent enqueues.",
        DefaultValueFactory = _ => 128,
    };

    public static Command Create()
    {
        var command = new Command("queue", "Measure the embedded queue and a three-node RabbitMQ cluster.")
        {
            Rounds, Tickets, InFlight,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var (tickets, inFlight) = (parsed.GetValue(Tickets), parsed.GetValue(InFlight));
        BenchOptions.PrintTitle("Queue", $"queue --rounds {rounds} --tickets {tickets} --in-flight {inFlight}");
        var folder = Directory.CreateTempSubdirectory("millrace-bench-");
        try
        {
            await using var brokers = await RabbitCluster.StartAsync(
                Path.Combine(folder.FullName, "brokers"), Nodes, cancellationToken);
            await using var bare = await BareRabbitLoop.CreateAsync(
                brokers, TicketSerializer.Write(TicketQueueLoop.Ticket(1, Lane.Interactive, Cells)), Cells,
                cancellationToken);
            await using var rabbit = await QueueHosts.RabbitAsync("RabbitTicketQueue, 4 cells", brokers, Cells);
            await using var memory = await QueueHosts.EmbeddedAsync(
                "SqliteTicketQueue, in memory", Path.Combine(folder.FullName, "memory"), Lane.Interactive);
            await using var disk = await QueueHosts.EmbeddedAsync(
                "SqliteTicketQueue, on disk", Path.Combine(folder.FullName, "disk"), Lane.Bulk);
            QueueRounds[] all = [new(bare), new(rabbit), new(memory), new(disk)];
            await CompareAsync(all, rounds, tickets, inFlight, cancellationToken);
            Print(all);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task CompareAsync(
        QueueRounds[] all, int rounds, int tickets, int inFlight, CancellationToken cancellationToken)
    {
        foreach (var one in all)
        {
            await one.RunAsync(WarmUpTickets, inFlight, TimeProvider.System, cancellationToken);
            one.Reset();
        }
        for (var round = 0; round < rounds; round++)
        {
            foreach (var one in all) await one.RunAsync(tickets, inFlight, TimeProvider.System, cancellationToken);
        }
    }

    private static void Print(QueueRounds[] all)
    {
        var table = new Table("queue", "tickets/s", "vs. bare", "own CPU µs/ticket", "broker CPU µs/ticket");
        foreach (var one in all)
        {
            table.Add(
                one.Name, Statistics.Median(one.PerSecond), Statistics.Ratio(one.PerSecond, all[0].PerSecond),
                Statistics.Median(one.OwnCpu), Statistics.Median(one.EngineCpu));
        }
        table.Print();
    }
}
