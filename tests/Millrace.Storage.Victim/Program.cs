using Millrace.Storage.Victim;

// Arguments: "files DIRECTORY ROW-BYTES-MAX FREE-BYTES-MIN" or "s3 ENDPOINT BUCKET PREFIX". The process reads one
// command per line from stdin and writes the results to stdout.
var servant = new CommandInterpreter(Stores.Open(args));
while (await Console.In.ReadLineAsync() is { } line)
{
    await servant.ExecuteAsync(line.Split(' '));
}
