using System.Diagnostics;
using System.Globalization;

namespace Millrace.Engines.Dynalite;

/// <summary>
/// Runs dynalite, a server that implements the DynamoDB API and persists its data in files. The server is killed when
/// this object is disposed or the current process exits.
/// </summary>
public sealed class DynaliteServer : ServerProcess
{
    /// <summary>An access key for tests. The server accepts any key.</summary>
    public const string AccessKey = "test";

    /// <summary>A secret key for tests. The server accepts any secret.</summary>
    public const string SecretKey = "testing";

    private const string Package = "tests/Millrace.Engines/Dynalite";

    private DynaliteServer(string folder, EngineHost host, int port)
        : base("dynalite", CreateStartInfo(folder, host, port), Path.Combine(folder, "dynalite.log"))
    {
        Host = host;
        Ports = [port];
        StartTimeout = TimeSpan.FromSeconds(30);
    }

    /// <summary>The endpoint URL, which serves every region.</summary>
    public Uri Endpoint => new($"http://{Host.Address}:{Ports[0]}");

    /// <summary>Starts a server and waits until it accepts requests, which takes about half a second.</summary>
    /// <param name="folder">The directory for this server's data and log. Created if missing.</param>
    /// <exception cref="FileNotFoundException">
    /// dynalite is not installed. The message has the install command.
    /// </exception>
    /// <exception cref="TimeoutException">Startup took over 30 seconds. The message has the end of the log.</exception>
    public static async Task<DynaliteServer> StartAsync(string folder, EngineHost host)
    {
        var server = new DynaliteServer(Directory.CreateDirectory(folder).FullName, host, FreePort.Take());
        await server.StartAsync(CancellationToken.None);
        return server;
    }

    private static ProcessStartInfo CreateStartInfo(string folder, EngineHost host, int port)
    {
        var start = NodePackage.CreateStartInfo(
            Package, "dynalite/cli.js",
            ["--host", host.Address, "--port", port.ToString(CultureInfo.InvariantCulture),
                "--path", Path.Combine(folder, "data"), "--createTableMs", "100"]);
        start.ArgumentList.Insert(0, "--require=" + NodePackage.GetPath(Package, "ignore-resets.cjs"));
        start.WorkingDirectory = folder;
        return start;
    }
}
