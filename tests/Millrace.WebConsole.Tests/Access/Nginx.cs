using System.Net;
using System.Net.Sockets;
using System.Text;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests.Access;

/// <summary>Runs nginx with the location from the console's guide, and balances requests by round robin.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    /// <summary>The cookie that holds the address of the replica that received the latest WebSocket.</summary>
    public const string ReplicaCookie = "replica";

    private readonly TemporaryDirectory _folder = new();
    private readonly int _port = FindFreePort();
    private readonly ChildProcess _process;

    private Nginx(IEnumerable<ConsoleServer> servers)
    {
        var guide = File.ReadAllText(Path.Combine(TestFiles.Root, "docs", "guides", "console.md"));
        var configuration = $$"""
            daemon off; master_process off; pid nginx.pid; events {}
            http {
                access_log off;
                client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi; scgi_temp_path scgi;
                upstream millrace { {{string.Concat(servers.Select(server => $"server {server.Url.Authority};"))}} }
                map $http_upgrade $replica_cookie { websocket "{{ReplicaCookie}}=$upstream_addr; Path=/"; }
                server {
                    listen 127.0.0.1:{{_port}};
                    add_header Set-Cookie $replica_cookie always;
                    {{guide.Split("```nginx")[1].Split("```")[0]}}
                }
            }
            """;
        var file = _folder.Write("nginx.conf", Encoding.UTF8.GetBytes(configuration));
        _process = new("/usr/sbin/nginx", "-p", _folder.Path, "-c", file, "-e", "stderr");
    }

    public Uri ConsoleUrl => new($"http://127.0.0.1:{_port}/millrace/console/");

    public static async Task<Nginx> StartAsync(params ConsoleServer[] servers)
    {
        var nginx = new Nginx(servers);
        // nginx writes this file after it has opened its port.
        await Wait.UntilAsync(() => nginx._process.HasExited || File.Exists(nginx._folder["nginx.pid"]), "nginx runs");
        Assert.False(nginx._process.HasExited, nginx._process.Errors);
        return nginx;
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _folder.Dispose();
    }

    private static int FindFreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
