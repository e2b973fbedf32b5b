using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Harness.Hosts;

/// <summary>Runs short-lived programs.</summary>
internal static class Shell
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>Runs a program on the given host.</summary>
    /// <returns>The standard output.</returns>
    /// <exception cref="InvalidOperationException">The program failed. The message has its output.</exception>
    /// <exception cref="TimeoutException">The program did not exit within a minute and was killed.</exception>
    public static async Task<string> RunAsync(EngineHost host, string program, params string[] arguments)
    {
        using var limit = new CancellationTokenSource(Limit, TimeProvider.System);
        try
        {
            var result = await CaptureAsync(host.Enter(new ProcessStartInfo(program, arguments)), limit.Token);
            return result.ExitCode == 0 ? result.Output : throw new InvalidOperationException(
                $"{program} {string.Join(' ', arguments)}: {result.Output}{result.Errors}");
        }
        catch (OperationCanceledException exception)
        {
            throw new TimeoutException($"{program} {string.Join(' ', arguments)} timed out.", exception);
        }
    }

    /// <summary>Runs a local command line whose arguments are separated by single spaces.</summary>
    public static Task<string> RunAsync(string line)
    {
        var words = line.Split(' ');
        return RunAsync(EngineHost.Loopback, words[0], words[1..]);
    }

    /// <summary>Runs a program that may fail. Cancellation kills the program.</summary>
    public static async Task<CommandResult> CaptureAsync(ProcessStartInfo start, CancellationToken cancellationToken)
    {
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
        var errors = process.StandardError.ReadToEndAsync(cancellationToken);
        try
        {
            await process.WaitForExitAsync(cancellationToken);
        }
        finally
        {
            if (!process.HasExited) process.Kill();
        }
        return new CommandResult(process.ExitCode, await output, await errors);
    }
}

/// <summary>The exit code, standard output and standard error of a program.</summary>
internal sealed record CommandResult(int ExitCode, string Output, string Errors)
{
    /// <summary>The exit code and all output on one line.</summary>
    public string Transcript => $"exit {ExitCode}: {Output} {Errors}".ReplaceLineEndings(" ").Trim();
}
