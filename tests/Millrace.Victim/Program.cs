using Millrace.Victim.Caches;
using Millrace.Victim.Journals;
using Millrace.Victim.Objects;
using Millrace.Victim.Queues;

// The first argument selects the component. The process exits when its standard input closes, so that it cannot outlive
// the test.
await (args switch
{
    ["cache", .. var rest] => UntilInputEndsAsync(CacheVictim.RunAsync(rest)),
    ["journal", var mode, var directory] => UntilInputEndsAsync(RecordAsync(mode, directory)),
    ["queue", var directory, var first] => UntilInputEndsAsync(QueueVictim.RunAsync(directory, first)),
    ["store", .. var rest] => ExecuteCommandsAsync(rest),
    _ => throw new ArgumentException("The first argument must be cache, journal, queue or store."),
});

static async Task UntilInputEndsAsync(Task work) =>
    await await Task.WhenAny(work, Console.OpenStandardInput().CopyToAsync(Stream.Null));

// "record" records until the process is killed, and "full" simulates a temporarily full disk.
static async Task RecordAsync(string mode, string directory)
{
    using var scenario = new RecordingScenario(directory);
    await (mode == "full" ? scenario.FillAsync() : scenario.RecordAsync());
}

// The store is "files DIRECTORY ROW-BYTES-MAX FREE-BYTES-MIN" or "s3 ENDPOINT BUCKET PREFIX". The process reads one
// command per line from standard input, and writes the results to standard output.
static async Task ExecuteCommandsAsync(string[] store)
{
    var interpreter = new CommandInterpreter(Stores.Open(store));
    while (await Console.In.ReadLineAsync() is { } line) await interpreter.ExecuteAsync(line.Split(' '));
}
