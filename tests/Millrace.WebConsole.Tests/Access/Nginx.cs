using System.Diagnostics;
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
    private readonly int _port = FreePort.Take();
    private readonly ServerProcess _process;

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
        var start = new ProcessStartInfo("/usr/sbin/nginx", ["-p", _folder.Path, "-c", file, "-e", "stderr"]);
        _process = new("nginx", start, _folder["nginx.log"]) { Ports = [_port] };
    }

    public Uri ConsoleUrl => new($"http://127.0.0.1:{_port}/millrace/console/");

    public static async Task<Nginx> StartAsync(params ConsoleServer[] servers)
    {
        var nginx = new Nginx(servers);
        await nginx._process.StartAsync(TestContext.Current.CancellationToken);
        return nginx;
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _folder.Dispose();
    }
}
