using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Millrace.Bench.SideBySide;

/// <summary>A server process that listens on a free loopback port and is stopped on disposal.</summary>
internal sealed class RunningServer : IAsyncDisposable
{
    private const int LinesKept = 20;
    private const int SignalTerminate = 15;
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Process _process;
    private readonly DirectoryInfo _folder;
    private readonly ConcurrentQueue<string> _lines = new();

    private RunningServer(string name, Process process, Uri address, DirectoryInfo folder)
    {
        (Name, Address, _process, _folder) = (name, address, process, folder);
        process.OutputDataReceived += (_, line) => RecordLine(line.Data);
        process.ErrorDataReceived += (_, line) => RecordLine(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public string Name { get; }

    /// <summary>The URL to which images are posted.</summary>
    public Uri Address { get; }

    public int ProcessId => _process.Id;

    /// <summary>
    /// Starts Millrace, with <see cref="BenchPaths.Images"/> available through <c>local:///</c> URLs.
    /// </summary>
    /// <param name="query">The transform, as a query string.</param>
    /// <param name="program">Another build of millrace, or null for the published one.</param>
    public static Task<RunningServer> MillraceAsync(
        BenchPaths paths, string query, CancellationToken cancellationToken, string? program = null)
    {
        var folder = Directory.CreateTempSubdirectory("millrace-bench-");
        return StartAsync(
            "Millrace", program ?? paths.Service,
            port =>
            [
                "serve", "--open", "--urls", $"http://127.0.0.1:{port}", "--data", folder.FullName,
                "--images", paths.Images,
            ],
            "/v1/images:convert?" + query, folder, cancellationToken);
    }

    public static Task<RunningServer> SharpAsync(BenchPaths paths, CancellationToken cancellationToken) => StartAsync(
        "node + sharp, 2 processes", "node",
        // Optimized Huffman tables, two processes, one thread per image, and fast shrink-on-load.
        port => [paths.SharpServer, $"{port}", "true", "2", "1", "true", paths.Images],
        "/", Directory.CreateTempSubdirectory("millrace-bench-"), cancellationToken);

    /// <summary>Starts nginx to serve the given static files. It answers an upload like a GET request.</summary>
    public static Task<RunningServer> NginxAsync(
        IReadOnlyDictionary<string, byte[]> files, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("millrace-bench-");
        foreach (var (name, bytes) in files) File.WriteAllBytes(Path.Combine(folder.FullName, name), bytes);
        return StartNginxAsync(
            "nginx, static files", folder, http: "", $"root {folder.FullName}; error_page 405 =200 $uri;",
            cancellationToken);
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
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _ = Signals.kill(_process.Id, SignalTerminate);
            using var timeout = new CancellationTokenSource(EndTimeout);
            try
            {
                await _process.WaitForExitAsync(timeout.Token);
            }
            catch (OperationCanceledException)
            {
                _process.Kill(entireProcessTree: true);
            }
        }
        _process.Dispose();
        _folder.Delete(recursive: true);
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
        while (!nginx._process.HasExited && nginx.GetProcessIds().Length <= Environment.ProcessorCount)
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        return nginx;
    }

    private static async Task<RunningServer> StartAsync(
        string name, string program, Func<int, string[]> arguments, string path, DirectoryInfo folder,
        CancellationToken cancellationToken)
    {
        var port = FreePort();
        var start = new ProcessStartInfo(program, arguments(port))
        {
            WorkingDirectory = folder.FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var address = new Uri(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}{path}"));
        var server = new RunningServer(name, Process.Start(start)!, address, folder);
        try
        {
            await server.WaitUntilListeningAsync(port, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    private async Task WaitUntilListeningAsync(int port, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(StartTimeout);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        while (true)
        {
            if (_process.HasExited) throw new InvalidOperationException($"{Name} exited: {string.Join('\n', _lines)}");
            try
            {
                using var client = new TcpClient();
                await client.ConnectAsync(IPAddress.Loopback, port, linked.Token);
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(PollInterval, TimeProvider.System, linked.Token);
            }
        }
    }

    private void RecordLine(string? line)
    {
        if (line is null) return;
        _lines.Enqueue(line);
        if (_lines.Count > LinesKept) _lines.TryDequeue(out _);
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
