using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Millrace.Engines.Dynalite;

/// <summary>
/// Runs dynalite, a server that implements the DynamoDB API and persists its data in files. The server is killed when
/// this object is disposed or the current process exits.
/// </summary>
public sealed class DynaliteServer : IAsyncDisposable
{
    /// <summary>An access key for tests. The server accepts any key.</summary>
    public const string AccessKey = "test";

    /// <summary>A secret key for tests. The server accepts any secret.</summary>
    public const string SecretKey = "testing";

    private const int LogTailCharacters = 2_000;
    private const string Package = "tests/Millrace.Engines/Dynalite";
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly EngineThread _thread = new();
    private readonly string _folder;
    private readonly int _port = FreePort.Take(new Random(RandomNumberGenerator.GetInt32(int.MaxValue)));
    private Process? _process;

    private DynaliteServer(string folder, EngineHost host) => (_folder, Host) = (folder, host);

    /// <summary>The host that runs the server.</summary>
    public EngineHost Host { get; }

    /// <summary>The endpoint URL, which serves every region.</summary>
    public Uri Endpoint => new($"http://{Host.Address}:{_port}");

    /// <summary>The ID of the current server process.</summary>
    public int ProcessId => _process!.Id;

    private string Log => Path.Combine(_folder, "dynalite.log");

    /// <summary>Starts a server and waits until it accepts requests, which takes about half a second.</summary>
    /// <param name="folder">The directory for this server's data and log. Created if missing.</param>
    /// <exception cref="FileNotFoundException">
    /// dynalite is not installed. The message has the install command.
    /// </exception>
    /// <exception cref="TimeoutException">Startup took over 30 seconds. The message has the end of the log.</exception>
    public static async Task<DynaliteServer> StartAsync(string folder, EngineHost host)
    {
        var server = new DynaliteServer(Path.GetFullPath(folder), host);
        Directory.CreateDirectory(server._folder);
        try
        {
            await server.StartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the server process. After a kill, the server restarts with its existing data.</summary>
    public async Task StartAsync()
    {
        _process?.Dispose();
        _process = await _thread.StartAsync(CreateStartInfo(), Log);
        var began = TimeProvider.System.GetTimestamp();
        while (!await IsListeningAsync())
        {
            if (_process.HasExited) throw new InvalidOperationException($"dynalite exited at startup. {LogTail()}");
            if (TimeProvider.System.GetElapsedTime(began) > StartLimit)
                throw new TimeoutException($"dynalite did not start in time. {LogTail()}");
            await Task.Delay(PollInterval, TimeProvider.System);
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

    /// <summary>Kills the server process and waits for it to exit.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false }) await KillAsync();
        _process?.Dispose();
        _thread.Dispose();
    }

    private ProcessStartInfo CreateStartInfo()
    {
        var start = NodePackage.CreateStartInfo(
            Package, "dynalite/cli.js",
            ["--host", Host.Address, "--port", _port.ToString(CultureInfo.InvariantCulture),
                "--path", Path.Combine(_folder, "data"), "--createTableMs", "100"]);
        start.ArgumentList.Insert(0, "--require=" + NodePackage.GetPath(Package, "ignore-resets.cjs"));
        start.WorkingDirectory = _folder;
        return Host.Enter(start);
    }

    private async Task<bool> IsListeningAsync()
    {
        using var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(Host.Address, _port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private string LogTail()
    {
        var log = File.Exists(Log) ? File.ReadAllText(Log) : "No log file was written.";
        return $"End of the log:\n{log[^Math.Min(log.Length, LogTailCharacters)..]}";
    }
}
