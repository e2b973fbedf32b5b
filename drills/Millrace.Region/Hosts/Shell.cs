using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Region.Hosts;

/// <summary>Runs short system commands that must succeed.</summary>
internal static class Shell
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Runs a program on the given host.</summary>
    /// <returns>The standard output.</returns>
    /// <exception cref="InvalidOperationException">The program failed. The message has its output.</exception>
    /// <exception cref="TimeoutException">The program did not exit within 30 s and was killed.</exception>
    public static async Task<string> RunAsync(EngineHost host, string program, params string[] arguments)
    {
        var start = host.Enter(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        });
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(Limit, TimeProvider.System);
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(limit.Token);
            var error = process.StandardError.ReadToEndAsync(limit.Token);
            await process.WaitForExitAsync(limit.Token);
            return process.ExitCode == 0 ? await output : throw new InvalidOperationException(
                $"{program} {string.Join(' ', arguments)}: {await output}{await error}");
        }
        catch (OperationCanceledException exception)
        {
            process.Kill();
            throw new TimeoutException($"{program} {string.Join(' ', arguments)} timed out.", exception);
        }
    }

    /// <summary>Runs a local command line whose arguments are separated by single spaces.</summary>
    public static Task<string> RunAsync(string line)
    {
        var words = line.Split(' ');
        return RunAsync(EngineHost.Loopback, words[0], words[1..]);
    }
}
