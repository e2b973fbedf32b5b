using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Millrace.Engines.Azurite;

/// <summary>
/// Runs Azurite, Microsoft's emulator for Azure Blob Storage, on the loopback interface with its data in memory. The
/// server is killed when this object is disposed or the current process exits.
/// </summary>
public sealed class AzuriteServer : IAsyncDisposable
{
    /// <summary>The key of the test account, in Base64.</summary>
    public const string AccountKey = "dGVzdGluZw==";

    private const string Account = "millrace";
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly EngineThread _thread = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-azurite-").FullName;
    private readonly int _port = FreePort.Take(new Random(RandomNumberGenerator.GetInt32(int.MaxValue)));
    private Process? _process;

    /// <summary>The URL of the server, without the account name.</summary>
    public Uri Endpoint => new($"http://127.0.0.1:{_port}");

    /// <summary>Returns the connection string for the test account on a server.</summary>
    public static string CreateConnectionString(Uri endpoint, string key = AccountKey) =>
        $"AccountName={Account};AccountKey={key};BlobEndpoint={endpoint}{Account}";

    /// <summary>Starts the server and waits until it accepts connections, which takes a few seconds.</summary>
    public async Task StartAsync()
    {
        var log = Path.Combine(_folder, "azurite.log");
        _process = await _thread.StartAsync(CreateStartInfo(), log);
        var began = TimeProvider.System.GetTimestamp();
        while (!await IsListeningAsync())
        {
            if (_process.HasExited || TimeProvider.System.GetElapsedTime(began) > StartLimit)
                throw new InvalidOperationException($"Azurite did not start:\n{await File.ReadAllTextAsync(log)}");
            await Task.Delay(PollInterval, TimeProvider.System);
        }
    }

    /// <summary>Kills the server process and waits for it to exit.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            Signals.Send(_process, Signals.Kill);
            await _process.WaitForExitAsync();
        }
        _process?.Dispose();
        _thread.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private ProcessStartInfo CreateStartInfo()
    {
        // The SDK requests a newer API version than Azurite knows.
        var start = NodePackage.CreateStartInfo(
            "tests/Millrace.Engines/Azurite", "azurite/dist/src/blob/main.js",
            ["--blobHost", "127.0.0.1", "--blobPort", _port.ToString(CultureInfo.InvariantCulture),
                "--disableTelemetry", "--inMemoryPersistence", "--silent", "--skipApiVersionCheck"]);
        start.WorkingDirectory = _folder;
        start.Environment["AZURITE_ACCOUNTS"] = $"{Account}:{AccountKey}";
        return start;
    }

    private async Task<bool> IsListeningAsync()
    {
        using var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, _port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
