using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Harness.Hosts;

/// <summary>Runs short-lived programs.</summary>
internal static class Shell
{
    /// <summary>Runs a program on the given host.</summary>
    /// <returns>The standard output.</returns>
    /// <exception cref="InvalidOperationException">The program failed. The message has its output.</exception>
    /// <exception cref="TimeoutException">The program did not exit within a minute and was killed.</exception>
    public static async Task<string> RunAsync(EngineHost host, string program, params string[] arguments) =>
        (await ChildProcess.RunAsync(host.Enter(new ProcessStartInfo(program, arguments))))
        .EnsureSuccess($"{program} {string.Join(' ', arguments)}");

    /// <summary>Runs a local command line whose arguments are separated by single spaces.</summary>
    public static Task<string> RunAsync(string line)
    {
        var words = line.Split(' ');
        return RunAsync(EngineHost.Loopback, words[0], words[1..]);
    }

    /// <summary>Runs a program that may fail. Cancellation kills the program.</summary>
    public static async Task<CommandResult> CaptureAsync(ProcessStartInfo start, CancellationToken cancellationToken)
    {
        await using var child = new ChildProcess(start);
        var exitCode = await child.WaitForExitAsync(Timeout.InfiniteTimeSpan).WaitAsync(cancellationToken);
        return new(exitCode, child.OutputText, child.Errors);
    }
}
