using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json.Nodes;
using Millrace.Servers.Tests.Proxies;
using Millrace.Servers.Tests.Serve;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Membership;

/// <summary>Follows a platform's customer through a region of two edges behind the packaged Caddy file.</summary>
public sealed class CustomerTests(SingleBroker broker, BucketServerTests.Bucket bucket)
    : IClassFixture<SingleBroker>, IClassFixture<BucketServerTests.Bucket>
{
    [Fact]
    public async Task Customer_GetsCertificatesWithOneEdgeDown_AndIsExportedAfterLeaving()
    {
        await using var region = new BucketRegion(broker, bucket);
        using var folder = new TemporaryDirectory();
        await region.StartManagementAsync();
        var roles = await Task.WhenAll(
            region.StartRoleAsync("edge-1"), region.StartRoleAsync("edge-2"), region.StartRoleAsync("worker"));
        var (one, two) = (new Uri(roles[0].Url), new Uri(roles[1].Url));
        using var customer = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", region.Key) } };
        await Wait.UntilAsync(UploadAsync, "the original is stored");
        await using var caddy = new ProxyProcess(ProxySample.PackagedCaddy, one.Authority, second: two.Authority);
        await caddy.StartAsync();

        Assert.Null(await RequestHealthAsync(caddy, "shop.example"));
        await region.AdministerAsync("hosts", "add", "Acme", "shop.example", "second.example");
        await Wait.UntilAsync(async () => await RequestHealthAsync(caddy, "shop.example") is not null, "it has TLS");
        await UntilAsync("health/host?domain=second.example", HttpStatusCode.OK);
        await region.StopAsync("edge-1");
        Assert.Equal("HTTP/1.1 404 Not Found", await RequestHealthAsync(caddy, "second.example"));
        Assert.Null(await RequestHealthAsync(caddy, "stranger.example"));

        await ExportAsync("suspend", HttpStatusCode.Forbidden);
        await ExportAsync("delete", HttpStatusCode.Unauthorized);
        await UntilAsync("health/host?domain=shop.example", HttpStatusCode.NotFound);
        var keys = JsonNode.Parse(await region.AdministerAsync("keys", "list", "Acme", "--json"))!.AsArray();
        Assert.Equal([false, true, true], keys.Select(key => key!["revokedAt"] is not null));

        async Task<bool> UploadAsync()
        {
            using var image = new ByteArrayContent(DataDirectories.GetImage("small"));
            using var response = await customer.PutAsync(new Uri(one, "v1/originals/a.png"), image, Cancel);
            return response.IsSuccessStatusCode;
        }

        Task UntilAsync(string path, HttpStatusCode status) => Wait.UntilAsync(async () =>
        {
            using var response = await customer.GetAsync(new Uri(two, path), Cancel);
            return response.StatusCode == status;
        }, $"{path} has the status {status}");

        async Task ExportAsync(string action, HttpStatusCode ownKey)
        {
            await region.AdministerAsync("tenants", action, "Acme");
            await UntilAsync("v1/originals", ownKey);
            await region.ExportAsync(roles[1], folder[action]);
            Assert.Equal(DataDirectories.GetImage("small"), File.ReadAllBytes(folder[$"{action}/a.png"]));
        }
    }

    // Returns the status line, or null if the proxy has no certificate of its own authority for the host name.
    private static async Task<string?> RequestHealthAsync(ProxyProcess proxy, string host)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, proxy.Address.Port, Cancel);
        await using var tls = new SslStream(client.GetStream(), false, (_, certificate, _, errors) =>
            errors == SslPolicyErrors.RemoteCertificateChainErrors
            && certificate!.Issuer.Contains("Caddy Local Authority", StringComparison.Ordinal));
        try
        {
            await tls.AuthenticateAsClientAsync(new() { TargetHost = host }, Cancel);
        }
        catch (AuthenticationException)
        {
            return null;
        }
        await using var writer = new StreamWriter(tls, leaveOpen: true) { AutoFlush = true };
        await writer.WriteAsync($"GET /health/host?domain={host} HTTP/1.1\r\nHost: {host}\r\n\r\n");
        using var reader = new StreamReader(tls, leaveOpen: true);
        return await reader.ReadLineAsync(Cancel);
    }
}
