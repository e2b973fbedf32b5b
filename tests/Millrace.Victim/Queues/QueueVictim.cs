using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Queue;
using Millrace.Queue.Sqlite;
using Millrace.Testing;

namespace Millrace.Victim.Queues;

/// <summary>Uses the embedded queue, and prints each acknowledged operation until the process is killed.</summary>
internal static class QueueVictim
{
    public static async Task RunAsync(string directory, string firstTicket)
    {
        var queue = new SqliteTicketQueue(
            Options.Create(new SqliteQueueOptions { Folder = directory }), new QueueMetrics(new NoMeters()),
            TimeProvider.System, NullLoggerFactory.Instance);
        await queue.StartAsync(CancellationToken.None);
        using var workload = new QueueWorkload(queue, int.Parse(firstTicket, CultureInfo.InvariantCulture));
        await workload.RunAsync();
    }
}
