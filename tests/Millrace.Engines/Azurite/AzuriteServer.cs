using System.Diagnostics;
using System.Globalization;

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

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-azurite-").FullName;
    private readonly int _port = FreePort.Take();
    private ServerProcess? _process;

    /// <summary>The URL of the server, without the account name.</summary>
    public Uri Endpoint => new($"http://127.0.0.1:{_port}");

    /// <summary>Returns the connection string for the test account on a server.</summary>
    public static string CreateConnectionString(Uri endpoint, string key = AccountKey) =>
        $"AccountName={Account};AccountKey={key};BlobEndpoint={endpoint}{Account}";

    /// <summary>Starts the server and waits until it accepts connections, which takes a few seconds.</summary>
    public Task StartAsync()
    {
        _process = new("Azurite", CreateStartInfo(), Path.Combine(_folder, "azurite.log"))
        {
            Ports = [_port],
            StartTimeout = TimeSpan.FromSeconds(90),
        };
        return _process.StartAsync(CancellationToken.None);
    }

    /// <summary>Kills the server process and waits for it to exit.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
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
}
