using System.CommandLine;

namespace Millrace.Bench;

/// <summary>Runs the kernel, service, memory and death benchmarks in sequence.</summary>
internal static class AllCommand
{
    private static readonly string[] Parts = ["kernel", "service", "memory", "death"];

    public static Command Create()
    {
        var command = new Command(
            "all", "Run the kernel, service, memory and death benchmarks. Takes up to 12 minutes, or 3 with --short.");
        command.SetAction(RunAsync);
        return command;
    }

    public static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var failed = 0;
        foreach (var part in Parts)
        {
            string[] arguments = [part, "--root", BenchOptions.GetRoot(parsed)];
            if (BenchOptions.IsShort(parsed)) arguments = [.. arguments, "--short"];
            var command = parsed.RootCommandResult.Command;
            var exit = await command.Parse(arguments).InvokeAsync(parsed.InvocationConfiguration, cancellationToken);
            failed = Math.Max(failed, exit);
        }
        return failed;
    }
}
