using System.Diagnostics;
using Millrace.Engines;
using Millrace.Imaging.Signing;

namespace Millrace.Bench.SideBySide;

/// <summary>A server that listens on a free loopback port and has a temporary directory.</summary>
internal sealed class RunningServer(string name, ProcessStartInfo start, Uri address, DirectoryInfo folder)
    : ServerProcess(name, start, Path.Combine(start.WorkingDirectory, "server.log"))
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The signing pair of a server from <see cref="MillraceAsync"/>.</summary>
    public static UrlSigningPair Pair { get; } = new("bench", "ab", "cd");

    /// <summary>The URL to which images are posted.</summary>
    public Uri Address => address;

    /// <summary>
    /// Starts Millrace, with <see cref="BenchPaths.Images"/> available through <c>local:///</c> URLs.
    /// </summary>
    /// <param name="query">The transform, as a query string.</param>
    /// <param name="program">Another build of millrace, or null for the published one.</param>
    public static Task<RunningServer> MillraceAsync(
        BenchPaths paths, string query, CancellationToken cancellationToken, string? program = null)
    {
        var folder = Directory.CreateTempSubdirectory("millrace-bench-");
        var settings = Path.Combine(folder.FullName, "settings.json");
        File.WriteAllText(
            settings, $$"""{ "Pictures": { "SigningPairs": [{ "Key": "{{Pair.Key}}", "Salt": "{{Pair.Salt}}" }] } }""");
        return StartAsync(
            "Millrace", program ?? paths.Service,
            port =>
            [
                "serve", "--open", "--urls", $"http://127.0.0.1:{port}", "--images", paths.Images,
                "--data", Path.Combine(folder.FullName, "data"), "--settings", settings,
            ],
            "/v1/images:convert?" + query, folder, cancellationToken);
    }

    public static Task<RunningServer> SharpAsync(BenchPaths paths, CancellationToken cancellationToken) => StartAsync(
        "node + sharp, 2 processes", "node",
        // Optimized Huffman tables, two processes, one thread per image, and fast shrink-on-load.
        port => [paths.SharpServer, $"{port}", "true", "2", "1", "true", paths.Images],
        "/", Directory.CreateTempSubdirectory("millrace-bench-"), cancellationToken);

    /// <summary>Starts imgproxy or <c>millrace imgproxy</c>, which environment variables configure.</summary>
    /// <param name="command">The program and its arguments.</param>
    public static Task<RunningServer> ImgproxyAsync(
        string name, string[] command, Dictionary<string, string> variables, CancellationToken cancellationToken) =>
        StartAsync(
            name, "env",
            port =>
                [$"IMGPROXY_BIND=127.0.0.1:{port}", .. variables.Select(one => $"{one.Key}={one.Value}"), .. command],
            "/", Directory.CreateTempSubdirectory("millrace-bench-"), cancellationToken);

    /// <summary>Starts nginx to serve the given static files. It answers an upload like a GET request.</summary>
    /// <remarks>A query such as <c>expires=1h</c> sets the lifetime of the response.</remarks>
    public static Task<RunningServer> NginxAsync(
        IReadOnlyDictionary<string, byte[]> files, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("millrace-bench-");
        foreach (var (name, bytes) in files) File.WriteAllBytes(Path.Combine(folder.FullName, name), bytes);
        return StartNginxAsync(
            "nginx, static files", folder, http: "",
            $"root {folder.FullName}; expires $arg_expires; error_page 405 =200 $uri;", cancellationToken);
    }

    /// <summary>Starts nginx as a reverse proxy that buffers uploads in memory.</summary>
    public static Task<RunningServer> NginxProxyAsync(Uri origin, CancellationToken cancellationToken) =>
        StartNginxAsync(
            "nginx, proxy", Directory.CreateTempSubdirectory("millrace-bench-"),
            $"client_body_buffer_size 1m; upstream origin {{ server {origin.Authority}; keepalive 64; }}",
            "location / { proxy_pass http://origin; proxy_http_version 1.1; proxy_set_header Connection ''; }",
            cancellationToken);

    /// <summary>Returns the IDs of the server and its children.</summary>
    public int[] GetProcessIds() => [.. ProcessStats.Tree(ProcessId).Select(process => process.Id)];

    /// <summary>Sends SIGTERM, and kills the process tree if the server does not exit in time.</summary>
    public override async ValueTask DisposeAsync()
    {
        if (IsRunning)
        {
            Signal(Signals.Terminate);
            Task exit = WaitForExitAsync().WaitAsync(StopTimeout, TimeProvider.System);
            await exit.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await base.DisposeAsync();
        folder.Delete(recursive: true);
    }

    private static async Task<RunningServer> StartNginxAsync(
        string name, DirectoryInfo folder, string http, string server, CancellationToken cancellationToken)
    {
        string[] Arguments(int port)
        {
            var configuration = Path.Combine(folder.FullName, "nginx.conf");
            File.WriteAllText(configuration, $$"""
                daemon off;
                user {{Environment.UserName}};
                worker_processes {{Environment.ProcessorCount}};
                pid {{folder.FullName}}/pid;
                events { }
                http {
                    access_log off;
                    sendfile on;
                    tcp_nopush on;
                    keepalive_requests 1000000;
                    types { image/jpeg jpg; }
                    {{http}}
                    server { listen 127.0.0.1:{{port}}; {{server}} }
                }
                """);
            return ["-e", "stderr", "-c", configuration];
        }

        var nginx = await StartAsync(name, "nginx", Arguments, "/", folder, cancellationToken);
        // The port opens before the worker processes exist.
        while (nginx.IsRunning && nginx.GetProcessIds().Length <= Environment.ProcessorCount)
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        return nginx;
    }

    private static async Task<RunningServer> StartAsync(
        string name, string program, Func<int, string[]> arguments, string path, DirectoryInfo folder,
        CancellationToken cancellationToken)
    {
        var port = FreePort.Take();
        var start = new ProcessStartInfo(program, arguments(port)) { WorkingDirectory = folder.FullName };
        var server = new RunningServer(name, start, new Uri($"http://127.0.0.1:{port}{path}"), folder)
        {
            Ports = [port],
        };
        try
        {
            await server.StartAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
