using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;

namespace Millrace.Tests.Pages;

/// <summary>Runs nginx with the documented CDN configuration, changing only its addresses and directories.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    private const string Program = "/usr/sbin/nginx";

    // Temporary directories that must be relocated, because the default ones are owned by root.
    private static readonly string[] Bodies = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

    private readonly TemporaryDirectory _folder;
    private readonly Process _process;

    private Nginx(TemporaryDirectory folder, Process process)
    {
        (_folder, _process) = (folder, process);
        Client = new HttpClient(new SocketsHttpHandler
        {
            ConnectCallback = async (_, cancellationToken) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(Listener(folder)), cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        })
        {
            BaseAddress = new Uri("http://pictures.example.com"),
            Timeout = Wait.DefaultTimeout,
        };
    }

    /// <summary>A client that sends every request to nginx, regardless of the host in the URL.</summary>
    public HttpClient Client { get; }

    /// <summary>Starts nginx in front of the given service.</summary>
    public static async Task<Nginx> StartAsync(Uri service)
    {
        var folder = new TemporaryDirectory();
        var nginx = new Nginx(folder, Start(folder, Configuration(folder, service)));
        await Wait.UntilAsync(() => nginx._process.HasExited || File.Exists(Listener(folder)), "nginx is listening");
        Assert.False(nginx._process.HasExited, "nginx exited unexpectedly. See stderr for details.");
        return nginx;
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        if (!_process.HasExited) _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        _folder.Dispose();
    }

    private static string Listener(TemporaryDirectory folder) => folder["nginx.sock"];

    private static string Configuration(TemporaryDirectory folder, Uri service)
    {
        var documented = Documents.Blocks("guides/caching.md", "nginx").First();
        string Put(string from, string to)
        {
            Assert.Contains(from, documented, StringComparison.Ordinal);
            return documented.Replace(from, to, StringComparison.Ordinal);
        }

        documented = Put("listen 80;", $"listen unix:{Listener(folder)};");
        documented = Put("127.0.0.1:8080", service.Authority);
        documented = Put("/var/cache/nginx/pictures", folder["cache"]);
        var bodies = string.Concat(Bodies.Select(kind => $"{kind}_temp_path {folder[kind]};\n"));
        return $$"""
            daemon off;
            master_process off;
            pid {{folder["pid"]}};
            error_log stderr;
            events { }
            http {
            access_log off;
            {{bodies}}
            {{documented}}
            }
            """;
    }

    private static Process Start(TemporaryDirectory folder, string configuration)
    {
        var file = folder.Write("nginx.conf", System.Text.Encoding.UTF8.GetBytes(configuration));
        try
        {
            return Process.Start(Program, ["-p", folder.Path, "-e", "stderr", "-c", file]);
        }
        catch (Win32Exception)
        {
            throw new InvalidOperationException("nginx is not installed. Run as root: apt-get install -y nginx-light");
        }
    }
}
