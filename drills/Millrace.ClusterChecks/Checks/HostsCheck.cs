using System.Net;
using System.Net.Sockets;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks;

/// <summary>Checks that an edge and a worker keep converting on a badly configured host.</summary>
internal static class HostsCheck
{
    private const int IdleConnections = 900;
    private const int LoggedRequests = 5000;

    public static async Task<Verdict> RunAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var (region, verdict) = (context.Region, new Verdict("hosts"));
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        foreach (var role in new[] { region.Edges[0], region.Workers[0] })
        {
            await region.RestartAsync(role, cancellationToken, Misconfigure(role.Start, proxy.LocalEndpoint));
            var dropped = await FillLogAsync(role.Start.Address, cancellationToken);
            verdict.Expect(dropped != "0", $"{role.Name} kept responding, and dropped {dropped} log messages");
        }

        Uri edge = region.Edges[0].Start.Address, worker = region.Workers[0].Start.Address;
        var idle = new[] { edge, region.Edges[0].Start.InternalAddress!, worker }
            .SelectMany(address => Enumerable.Repeat(address, IdleConnections))
            .Select(address => new TcpClient(address.Host, address.Port)).ToList();
        using var http = CreateClient(edge);
        http.DefaultRequestHeaders.Add("Prefer", "wait=20");
        foreach (var path in new[] { "/v1/images:convert?width=50", "/v1/jobs?width=50" })
        {
            using var photo = new ByteArrayContent(context.Photos.Smallest);
            using var response = await http.PostAsync(new Uri(edge, path), photo, cancellationToken);
            verdict.Expect(
                response.StatusCode == HttpStatusCode.OK,
                $"with {idle.Count} idle connections, {path} returns {(int)response.StatusCode}");
        }
        using var health = await http.GetAsync(new Uri(worker, "/health/ready"), cancellationToken);
        verdict.Expect(health.IsSuccessStatusCode, $"the worker's readiness check returns {(int)health.StatusCode}");
        verdict.Expect(!proxy.Pending(), "no role connects to the proxy");
        idle.ForEach(connection => connection.Dispose());
        return verdict;
    }

    private static RoleStart Misconfigure(RoleStart start, EndPoint proxy) => start with
    {
        Program = "sh",
        Arguments =
        [
            "-ec", """ulimit -n 1024; mkfifo "$0"; exec 2<>"$0"; rm "$0"; exec "$@";""", start.LogPath + ".pipe",
            start.Program, .. start.Arguments,
        ],
        Environment = new Dictionary<string, string>(start.Environment)
        {
            ["http_proxy"] = $"http://{proxy}",
            ["no_proxy"] = "none",
            // At this level, health checks fill the log.
            ["Logging__Console__LogLevel__Default"] = "Debug",
        },
    };

    private static async Task<string> FillLogAsync(Uri role, CancellationToken cancellationToken)
    {
        using var http = CreateClient(role);
        for (var i = 0; i < LoggedRequests; i++)
            await http.GetStringAsync(new Uri(role, "/health/live"), cancellationToken);
        return (await http.GetStringAsync(new Uri(role, "/metrics"), cancellationToken)).Split('\n')
            .Single(line => line.StartsWith("millrace_log_dropped_total", StringComparison.Ordinal)).Split(' ')[1];
    }

    private static HttpClient CreateClient(Uri address) =>
        new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = address };
}
