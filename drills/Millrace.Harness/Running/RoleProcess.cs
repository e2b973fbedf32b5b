using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Harness.Running;

/// <summary>
/// Runs one millrace role as a child process, with its output in a log file. The process exits when this program does,
/// even if this program is killed.
/// </summary>
internal sealed class RoleProcess : IAsyncDisposable
{
    private const string ReadyMark = "is ready";
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Process _process;

    private RoleProcess(RoleStart start, Process process) => (Start, _process) = (start, process);

    /// <summary>The start settings, retained for restarts.</summary>
    public RoleStart Start { get; }

    public string Name => Start.Name;

    public int Id => _process.Id;

    /// <summary>Starts the process and waits until it logs that it is ready.</summary>
    /// <exception cref="InvalidOperationException">The process exited or was not ready in time.</exception>
    public static async Task<RoleProcess> StartAsync(
        RoleStart start, EngineThread thread, CancellationToken cancellationToken)
    {
        var info = new ProcessStartInfo(start.Program, start.Arguments);
        foreach (var (name, value) in start.Environment) info.Environment[name] = value;
        var said = File.Exists(start.LogPath) ? new FileInfo(start.LogPath).Length : 0;
        var role = new RoleProcess(start, await thread.StartAsync(start.Host.Enter(info), start.LogPath));
        try
        {
            await role.WaitUntilReadyAsync(said, cancellationToken);
            return role;
        }
        catch
        {
            await role.DisposeAsync();
            throw;
        }
    }

    /// <summary>Whether the process is running.</summary>
    public bool IsRunning => !_process.HasExited;

    /// <summary>Sends SIGSTOP.</summary>
    public void Pause() => Signals.Send(_process, Signals.Stop);

    /// <summary>Sends SIGCONT.</summary>
    public void Resume() => Signals.Send(_process, Signals.Continue);

    /// <summary>Sends SIGKILL and waits for the process to exit.</summary>
    public async Task KillAsync()
    {
        if (!_process.HasExited) Signals.Send(_process, Signals.Kill);
        await _process.WaitForExitAsync();
    }

    /// <summary>Stops the process as systemd does with the packaged unit.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> StopAsync()
    {
        await ServiceUnit.For(Start).StopAsync(_process);
        return _process.ExitCode;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _process.Dispose();
    }

    private async Task WaitUntilReadyAsync(long said, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!IsReady(said))
        {
            if (_process.HasExited || TimeProvider.System.GetElapsedTime(start) > StartTimeout)
                throw new InvalidOperationException($"{Name} did not become ready. See {Start.LogPath}.");
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
    }

    private bool IsReady(long said)
    {
        if (!File.Exists(Start.LogPath)) return false;
        using var log = new FileStream(Start.LogPath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        log.Seek(said, SeekOrigin.Begin);
        return new StreamReader(log).ReadToEnd().Contains(ReadyMark, StringComparison.Ordinal);
    }
}

/// <summary>The settings for starting a process.</summary>
/// <param name="Name">The process's name in the region.</param>
/// <param name="Environment">Additional environment variables.</param>
/// <param name="LogPath">The file that receives all output.</param>
/// <param name="Address">The public URL of an edge, or the health URL of a worker.</param>
/// <param name="InternalAddress">The internal URL of an edge. Null for other roles.</param>
internal sealed record RoleStart(
    string Name, string Program, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string> Environment,
    string LogPath, Uri Address, Uri? InternalAddress)
{
    /// <summary>The host on which the process runs.</summary>
    public EngineHost Host { get; init; } = EngineHost.Loopback;
}
