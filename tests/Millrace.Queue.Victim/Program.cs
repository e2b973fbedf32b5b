using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Queue;
using Millrace.Queue.Sqlite;
using Millrace.Queue.Victim;

// Arguments: the queue directory and the first ticket number for this run.
var options = new SqliteQueueOptions { Folder = args[0] };
var queue = new SqliteTicketQueue(
    Options.Create(options), new QueueMetrics(new NoMeters()), TimeProvider.System,
    NullLoggerFactory.Instance);
await queue.StartAsync(CancellationToken.None);
using var life = new QueueWorkload(queue, int.Parse(args[1], CultureInfo.InvariantCulture));

// Exit when stdin closes, so that the process does not outlive the test.
await await Task.WhenAny(life.RunAsync(), Console.OpenStandardInput().CopyToAsync(Stream.Null));
