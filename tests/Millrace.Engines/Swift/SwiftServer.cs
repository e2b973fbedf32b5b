using System.Diagnostics;
using System.Net.Sockets;

namespace Millrace.Engines.Swift;

/// <summary>One process of a Swift test cluster, with methods for fault injection.</summary>
public sealed class SwiftServer
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private const int LogTailCharacters = 2_000;

    private readonly ProcessStartInfo _start;
    private readonly IReadOnlyList<int> _ports;
    private readonly string _log;
    private readonly EngineThread _thread;
    private Process? _process;

    internal SwiftServer(
        ProcessStartInfo start, EngineHost host, IReadOnlyList<int> ports, string log, EngineThread thread) =>
        (_start, Host, _ports, _log, _thread) = (host.Enter(start), host, ports, log, thread);

    /// <summary>The host that runs the server.</summary>
    public EngineHost Host { get; }

    /// <summary>The ID of the current or most recent server process.</summary>
    /// <exception cref="InvalidOperationException">The server has never been started.</exception>
    public int ProcessId => (_process ?? throw new InvalidOperationException("The server was not started.")).Id;

    /// <summary>Starts or restarts the server and waits until it accepts connections.</summary>
    /// <exception cref="InvalidOperationException">The server exited during startup.</exception>
    /// <exception cref="TimeoutException">The wait was canceled.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _process?.Dispose();
        _process = await _thread.StartAsync(_start, _log);
        try
        {
            foreach (var port in _ports)
            {
                while (!await IsListeningAsync(port, cancellationToken))
                {
                    if (_process.HasExited)
                        throw new InvalidOperationException($"The Swift server exited at startup. {LogTail()}");
                    await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
                }
            }
        }
        catch (OperationCanceledException exception)
        {
            throw new TimeoutException($"The Swift server did not start in time. {LogTail()}", exception);
        }
    }

    /// <summary>Sends SIGKILL and waits for the process to exit.</summary>
    public async Task KillAsync()
    {
        Signals.Send(_process!, Signals.Kill);
        await _process!.WaitForExitAsync();
    }

    /// <summary>Sends SIGSTOP, so that the process stays alive but does not respond.</summary>
    public void Pause() => Signals.Send(_process!, Signals.Stop);

    /// <summary>Sends SIGCONT.</summary>
    public void Resume() => Signals.Send(_process!, Signals.Continue);

    /// <summary>Resumes the server if it is paused, or restarts it if it has exited.</summary>
    internal async Task RecoverAsync(CancellationToken cancellationToken)
    {
        if (_process is { HasExited: false }) Resume();
        else await StartAsync(cancellationToken);
    }

    /// <summary>Kills the server if it is running.</summary>
    internal async Task KillIfRunningAsync()
    {
        if (_process is { HasExited: false }) await KillAsync();
    }

    private async Task<bool> IsListeningAsync(int port, CancellationToken cancellationToken)
    {
        using var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(Host.Address, port, cancellationToken);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private string LogTail()
    {
        var log = File.Exists(_log) ? File.ReadAllText(_log) : "No log file was written.";
        return $"End of the log:\n{log[^Math.Min(log.Length, LogTailCharacters)..]}";
    }
}
