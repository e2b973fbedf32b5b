using System.Net;
using Millrace.Edge.Tests.Dispatch;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Internal;

/// <summary>Tests the internal listener with intermediate authorities, during and after a rotation.</summary>
public sealed class MutualTlsTests : IDisposable
{
    private readonly TestAuthority _old = new();
    private readonly TestAuthority _new = new();

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
    }

    [Fact]
    public async Task Listener_WithABundle_AcceptsWorkersOfBothAuthorities()
    {
        await using var edge = await StartAsync(_new.WriteBundle(_old));

        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(edge, _old));
        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(edge, _new));
        Assert.DoesNotContain(edge.Log.All, line => line.Text.Contains("CN=worker-1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Listener_WithOneAuthority_RejectsAndNamesOtherCertificates()
    {
        await using var edge = await StartAsync(_new.RootPath);

        Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(edge, _new));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetStatusAsync(edge, _old));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetStatusAsync(edge, issuer: null));
        Assert.Contains(edge.Log.All, line => line.Text.Contains("CN=worker-1", StringComparison.Ordinal));
    }

    private Task<DispatchServer> StartAsync(string authorities)
    {
        var chain = _new.WriteChain("localhost");
        return DispatchServer.StartAsync(settings:
        [
            ("Edge:Internal:Urls", "https://127.0.0.1:0"), ("Edge:Internal:Certificate", chain),
            ("Edge:Internal:CertificateKey", chain), ("Edge:Internal:ClientAuthority", authorities),
        ]);
    }

    private async Task<HttpStatusCode> GetStatusAsync(DispatchServer edge, TestAuthority? issuer)
    {
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.CertificateChainPolicy = _new.CreatePolicy();
        handler.SslOptions.ClientCertificateContext = issuer?.CreateContext("worker-1");
        using var client = new HttpClient(handler) { BaseAddress = edge.Internal };

        // With a host name, each connection after the first tries to resume the TLS session.
        client.DefaultRequestHeaders.Host = "localhost";
        client.DefaultRequestHeaders.ConnectionClose = true;
        client.DefaultRequestHeaders.Authorization = new("Bearer", DispatchServer.Secret);
        using var first = await client.GetAsync("/internal/v1/status", TestContext.Current.CancellationToken);
        using var response = await client.GetAsync("/internal/v1/status", TestContext.Current.CancellationToken);
        return response.StatusCode;
    }
}
