using System.Diagnostics;
using System.Net.Sockets;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery.Sources;

/// <summary>nginx or Python's file server on loopback, with their default handling of paths.</summary>
internal sealed class FileServer : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("millrace-test-").FullName;
    private readonly ChildProcess _process;

    private FileServer(string program, string[] images)
    {
        Port = FreePort.Take();
        foreach (var path in images.Select(name => Path.Combine(_root, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllBytes(path, FakeImages.Png());
        }
        File.WriteAllText(Path.Combine(_root, "nginx.conf"), $$"""
            daemon off; master_process off; pid nginx.pid; events {}
            http {
                access_log off; client_body_temp_path a; proxy_temp_path b; fastcgi_temp_path c;
                uwsgi_temp_path d; scgi_temp_path e;
                server { listen 127.0.0.1:{{Port}}; root .; }
            }
            """);
        var command = program == "nginx"
            ? "/usr/sbin/nginx -p . -c nginx.conf -e stderr"
            : $"python3 -m http.server --bind 127.0.0.1 {Port}";
        _process = new(new ProcessStartInfo("sh", ["-c", $"exec {command}"]) { WorkingDirectory = _root });
    }

    public int Port { get; }

    public static async Task<FileServer> StartAsync(string program, params string[] images)
    {
        var server = new FileServer(program, images);
        await Wait.UntilAsync(server.IsListening, program + " is listening");
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    private bool IsListening()
    {
        if (_process.HasExited) Assert.Fail(_process.Errors);
        try
        {
            using var client = new TcpClient("127.0.0.1", Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
