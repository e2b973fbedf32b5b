using Millrace.Metering.Victim;

// Usage: "record DIRECTORY" records until the process is killed; "full DIRECTORY" simulates a temporarily full disk.
// The process also exits when its standard input closes, so that it cannot outlive the test.
using var life = new RecordingScenario(args[1]);
var lives = args[0] == "full" ? life.FillAsync() : life.RecordAsync();
await await Task.WhenAny(lives, Console.OpenStandardInput().CopyToAsync(Stream.Null));
