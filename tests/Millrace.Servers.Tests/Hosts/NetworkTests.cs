using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Hosts;

/// <summary>Tests a server among careless origins, proxies and visitors.</summary>
public sealed class NetworkTests : IAsyncDisposable
{
    private const string AllowOrigins = "export Outbound__AllowedNetworks__0=127.0.0.1/32 HOME=$1";

    private readonly UntidyHost _host = new();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task IncompleteChain_IsCompletedOnlyThroughTheGuard()
    {
        IncompleteChain trusted = new(), untrusted = new();
        _host.Files.Write("ca.pem", Encoding.ASCII.GetBytes(trusted.Root.ExportCertificatePem()));
        await _host.StartAsync(AllowOrigins + " SSL_CERT_FILE=$1/ca.pem");

        Assert.Equal((502, 0), await FetchTwiceAsync(untrusted, untrusted.Intermediate.RawData, "127.0.0.2"));
        Assert.Equal((502, 1), await FetchTwiceAsync(untrusted, Bundle(untrusted)));
        Assert.Equal((502, 2), await FetchTwiceAsync(trusted, []));
        Assert.Equal((502, 0), await FetchTwiceAsync(trusted, Bundle(trusted), certified: "127.0.0.3"));
        Assert.Equal((200, 1), await FetchTwiceAsync(trusted, trusted.Intermediate.RawData));
        Assert.Equal((200, 1), await FetchTwiceAsync(trusted, Bundle(trusted)));

        static byte[] Bundle(IncompleteChain chain) =>
            new X509Certificate2Collection { chain.Intermediate, chain.Root }.Export(X509ContentType.Pkcs7)!;
    }

    [Theory]
    [InlineData("")]
    [InlineData(" DOTNET_ThreadPool_ForceMaxWorkerThreads=8")]
    public async Task HangingIssuer_BlocksNoThread(string poolLimit)
    {
        // A pool that cannot grow turns the delay of a blocked thread into a failure, so no time is measured.
        await _host.StartAsync(AllowOrigins + poolLimit);
        var chain = new IncompleteChain();
        using var issuer = new RawServer(_ => Task.CompletedTask);
        using var origin = chain.StartOrigin(issuer);
        Assert.Equal(200, await _host.GetStatusAsync());

        var images = Enumerable.Range(0, 16).Select(i => FetchAsync($"https://{origin.Authority}/{i}")).ToList();
        await Wait.UntilAsync(() => issuer.Connections >= 16, "all downloads have started");

        Assert.Equal(200, await _host.GetStatusAsync());
        Assert.All(await Task.WhenAll(images), status => Assert.Equal(502, status));
    }

    [Theory]
    [InlineData(true, 200, 2)]
    [InlineData(false, 502, 4)]
    public async Task ResetConnection_IsRetriedOnce(bool answersFirstRequest, int status, int connections)
    {
        await _host.StartAsync(AllowOrigins + " Outbound__AllowHttp=true");
        using var origin = new RawServer(async stream =>
        {
            if (answersFirstRequest)
                await RawServer.RespondAsync(stream, TestFiles.Photo(TestFiles.Photos[0]), "keep-alive");
            await RawServer.ReadRequestAsync(stream);
            stream.Socket.Close(timeout: 0);
        });

        Assert.Equal(status, await FetchAsync($"http://{origin.Authority}/1"));
        Assert.Equal(status, await FetchAsync($"http://{origin.Authority}/2"));
        Assert.Equal(connections, origin.Connections);
    }

    [Fact]
    public async Task ProxyVariable_AppliesOnlyToOtherMachines()
    {
        await _host.StartAsync(flags: "--urls http://127.0.0.1:0");
        using var proxy = new RawServer(stream => RawServer.RespondAsync(stream, """{"items":[]}"""u8.ToArray()));

        Assert.Equal((0, 0), await ListAsync("--data", _host.Files["data"]));
        Assert.Equal(
            (0, 1),
            await ListAsync("--management", "http://a.invalid", "--token-file", _host.Files["data/operator.secret"]));

        async Task<(int, int)> ListAsync(params string[] server)
        {
            var result = await MillraceProcess.RunAsync(
                ["tenants", "list", .. server], null, ("http_proxy", "http://" + proxy.Authority), ("no_proxy", "x"));
            return (result.ExitCode, proxy.Connections);
        }
    }

    [Fact]
    public async Task UrlOfKilledServer_DoesNotReceiveTheToken()
    {
        await _host.StartAsync(flags: "--urls http://127.0.0.1:0");
        _host.Process.Signal(Signals.Kill);
        await _host.Process.WaitForExitAsync();
        using var other = new RawServer(stream => RawServer.RespondAsync(stream, """{"items":[]}"""u8.ToArray()));
        _host.Files.Write("data/management.url", Encoding.ASCII.GetBytes("http://" + other.Authority));

        var result = await MillraceProcess.RunAsync(["tenants", "list", "--data", _host.Files["data"]]);

        Assert.Equal(0, other.Connections);
        Assert.Contains("No server", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OtherApplicationsHeaders_DoNotRejectAnImage()
    {
        await _host.StartAsync();
        string[] headers =
        [
            "Cookie: a=b", "Cookie: a=J\u00f6rg", "Referer: /caf\u00e9", "Cookie: a=" + new string('b', 20_000),
            "Cookie: a=" + new string('b', 66_000), "Cookie: a=\0",
        ];

        var statuses = await Task.WhenAll(headers.Select(async header =>
        {
            using var client = new TcpClient("127.0.0.1", _host.Client.BaseAddress!.Port);
            var request = $"GET {UntidyHost.Photo} HTTP/1.1\r\nHost: localhost\r\n{header}\r\n\r\n";
            await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(request), Cancel);
            return (await new StreamReader(client.GetStream()).ReadLineAsync(Cancel))!.Split(' ')[1];
        }));

        Assert.Equal(["200", "200", "200", "200", "431", "400"], statuses);
    }

    private Task<int> FetchAsync(string source) => _host.GetStatusAsync("/unsafe/w:20/plain/" + source);

    private async Task<(int Status, int Downloads)> FetchTwiceAsync(
        IncompleteChain chain, byte[] file, string issuerAddress = "127.0.0.1", string certified = "127.0.0.1")
    {
        using var issuer = new RawServer(stream => RawServer.RespondAsync(stream, file), issuerAddress);
        using var origin = chain.StartOrigin(issuer, certified);
        var status = await FetchAsync($"https://{origin.Authority}/1");
        Assert.Equal(status, await FetchAsync($"https://{origin.Authority}/2"));
        return (status, issuer.Connections);
    }
}
