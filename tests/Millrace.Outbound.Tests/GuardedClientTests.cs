using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Engines;

namespace Millrace.Outbound.Tests;

public sealed class GuardedClientTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);
    private static readonly OutboundOptions Local = new() { AllowHttp = true, AllowedNetworks = ["127.0.0.0/8"] };
    private static readonly OutboundOptions Public = new() { AllowHttp = true };

    // These options allow only loopback networks, so even a failing test cannot connect to another machine.
    private static readonly OutboundOptions First = new() { AllowHttp = true, AllowedNetworks = ["127.0.0.1/32"] };
    private static readonly OutboundOptions Second = new() { AllowHttp = true, AllowedNetworks = ["127.0.0.2/32"] };

    [Fact]
    public async Task Send_ToAllowedAddress_ReturnsResponse()
    {
        await using var receiver = await StubServer.StartAsync(context =>
        {
            context.Response.Headers["X-Seen"] = context.Request.Headers.UserAgent;
            return context.Response.WriteAsync("hello");
        });
        using var client = Client(Local);

        using var answer = await SendAsync(client, receiver.Endpoint + "x", bodyBytesMax: 5);

        Assert.Equal(HttpStatusCode.OK, answer.Response!.Status);
        Assert.Equal("hello", await ReadAsync(answer));
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::ffff:127.0.0.1")]
    [InlineData("::1")]
    public async Task Send_WhenHostResolvesToForbiddenAddress_DoesNotConnect(string address)
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        using var client = Client(Public, (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Parse(address)]));

        using var answer = await SendAsync(client, $"http://hooks.example:{receiver.Port}/");

        Assert.Equal(OutboundFaultKind.Refused, answer.Fault?.Kind);
        Assert.Equal(0, receiver.Connections);
    }

    [Fact]
    public async Task Send_WithDnsRebinding_NeverConnectsToUncheckedAddress()
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        var resolutions = 0;
        // Only the first lookup returns an allowed address, which exposes a client that resolves the name twice.
        using var client = Client(Second, (_, _) => Task.FromResult<IPAddress[]>(
            [++resolutions == 1 ? IPAddress.Parse("127.0.0.2") : IPAddress.Loopback]));

        using var first = await SendAsync(client, $"http://hooks.example:{receiver.Port}/", timeout: Short);
        using var second = await SendAsync(client, $"http://hooks.example:{receiver.Port}/", timeout: Short);

        Assert.Equal(2, resolutions);
        Assert.NotNull(first.Fault);
        Assert.Equal(OutboundFaultKind.Refused, second.Fault?.Kind);
        Assert.Equal(0, receiver.Connections);
    }

    [Fact]
    public async Task Send_ResolvesOncePerConnection()
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        var resolutions = 0;
        using var client = Client(Local, (_, _) => Task.FromResult<IPAddress[]>(
            [++resolutions == 1 ? IPAddress.Loopback : IPAddress.Parse("127.0.0.2")]));

        using var answer = await SendAsync(client, $"http://hooks.example:{receiver.Port}/");

        Assert.Equal(HttpStatusCode.OK, answer.Response?.Status);
        Assert.Equal(1, resolutions);
    }

    [Fact]
    public async Task Send_WithAllowedAndForbiddenAddresses_UsesAllowedAddress()
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        using var client = Client(First, (_, _) => Task.FromResult<IPAddress[]>(
            [IPAddress.Parse("127.0.0.2"), IPAddress.IPv6Loopback, IPAddress.Loopback]));

        using var answer = await SendAsync(client, $"http://hooks.example:{receiver.Port}/");

        Assert.Equal(HttpStatusCode.OK, answer.Response?.Status);
    }

    [Theory]
    [InlineData("http://127.0.0.1:{0}/")]
    [InlineData("http://2130706433:{0}/")]
    [InlineData("http://[::ffff:127.0.0.1]:{0}/")]
    [InlineData("http://user@127.0.0.1:{0}/")]
    public async Task Send_WithForbiddenAddressInUrl_DoesNotConnect(string form)
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        using var client = Client(Public);

        using var answer = await SendAsync(client, string.Format(null, form, receiver.Port));

        Assert.Equal(OutboundFaultKind.Refused, answer.Fault?.Kind);
        Assert.Equal(0, receiver.Connections);
    }

    [Fact]
    public async Task Send_WithRedirectsDisabled_ReturnsRedirect()
    {
        await using var inner = await StubServer.StartAsync(_ => Task.CompletedTask);
        var location = inner.Endpoint.AbsoluteUri;
        await using var receiver = await StubServer.StartAsync(context => RedirectAsync(context, location));
        using var client = Client(Local);

        using var answer = await SendAsync(client, receiver.Endpoint.AbsoluteUri);

        Assert.Equal(HttpStatusCode.Found, answer.Response?.Status);
        Assert.Equal(0, inner.Calls);
    }

    [Fact]
    public async Task Send_WithRedirects_EnforcesLimit()
    {
        await using var receiver = await StubServer.StartAsync(context =>
        {
            var hops = int.Parse(context.Request.Path.Value!.Trim('/'), null);
            return hops == 0 ? Task.CompletedTask : RedirectAsync(context, $"/{hops - 1}");
        });
        using var client = Client(Local);

        using var three = await SendAsync(client, receiver.Endpoint + "3", redirectsMax: 3);
        using var four = await SendAsync(client, receiver.Endpoint + "4", redirectsMax: 3);

        Assert.Equal(HttpStatusCode.OK, three.Response?.Status);
        Assert.Equal(OutboundFaultKind.TooManyRedirects, four.Fault?.Kind);
    }

    [Theory]
    [InlineData("http://127.0.0.2/")]
    [InlineData("http://127.0.0.3/latest/meta-data/")]
    [InlineData("file:///etc/passwd")]
    [InlineData("http://2130706433/")]
    [InlineData("http://inner.example:9999/")]
    public async Task Send_WhenRedirectTargetIsForbidden_IsRejected(string location)
    {
        await using var receiver = await StubServer.StartAsync(context => RedirectAsync(context, location));
        using var client = Client(First, (host, _) => Task.FromResult<IPAddress[]>(
            [host == "inner.example" ? IPAddress.Parse("127.0.0.4") : IPAddress.Loopback]));

        using var answer = await SendAsync(client, receiver.Endpoint.AbsoluteUri, redirectsMax: 3);

        Assert.Equal(OutboundFaultKind.Refused, answer.Fault?.Kind);
    }

    [Fact]
    public async Task Read_WhenBodyExceedsLimit_Throws()
    {
        await using var receiver = await StubServer.StartAsync(async context =>
        {
            var block = new byte[64 * 1024];
            while (!context.RequestAborted.IsCancellationRequested)
                await context.Response.Body.WriteAsync(block, context.RequestAborted);
        });
        using var client = Client(Local);
        using var answer = await SendAsync(client, receiver.Endpoint.AbsoluteUri, bodyBytesMax: 100_000);

        var copied = new MemoryStream();
        await Assert.ThrowsAsync<TooManyBytesException>(
            () => answer.Response!.Content.CopyToAsync(copied, TestContext.Current.CancellationToken));

        Assert.InRange(copied.Length, 0, 100_000);
    }

    [Fact]
    public async Task Read_WithContentEncoding_DoesNotDecompress()
    {
        await using var receiver = await StubServer.StartAsync(context =>
        {
            context.Response.Headers.ContentEncoding = "gzip";
            return context.Response.WriteAsync("not really");
        });
        using var client = Client(Local);
        using var answer = await SendAsync(client, receiver.Endpoint.AbsoluteUri, bodyBytesMax: 100);

        Assert.Equal("not really", await ReadAsync(answer));
    }

    [Fact]
    public async Task Send_WhenTheReceiverHangs_TimesOut()
    {
        await using var receiver = await StubServer.StartAsync(context => Hang(context.RequestAborted));
        using var client = Client(Local);

        using var answer = await SendAsync(client, receiver.Endpoint.AbsoluteUri, timeout: Short);

        Assert.Equal(OutboundFaultKind.TimedOut, answer.Fault?.Kind);
    }

    [Fact]
    public async Task Send_WhenTheCallerCancels_Throws()
    {
        var heard = new TaskCompletionSource();
        await using var receiver = await StubServer.StartAsync(context =>
        {
            heard.SetResult();
            return Hang(context.RequestAborted);
        });
        using var client = Client(Local);
        using var cancel = new CancellationTokenSource();

        var sending = client.SendAsync(Call(receiver.Endpoint.AbsoluteUri, Long, 0, 0), cancel.Token);
        await heard.Task.WaitAsync(Long, TestContext.Current.CancellationToken);
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
    }

    [Theory]
    [InlineData("")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Le")]
    [InlineData("SSH-2.0-OpenSSH_9\r\n")]
    public async Task Send_WithTruncatedOrNonHttpResponse_ReportsBroken(string said)
    {
        using var server = RawServer.RespondAndClose(said);
        using var client = Client(Local);

        using var answer = await SendAsync(client, $"http://{server.Authority}/");

        Assert.Equal(OutboundFaultKind.Broken, answer.Fault?.Kind);
    }

    [Fact]
    public async Task Send_WhenHeadersArriveSlowlyForever_TimesOut()
    {
        using var server = new RawServer(SendHeadersSlowlyAsync);
        using var client = Client(Local);

        using var answer = await SendAsync(client, $"http://{server.Authority}/", timeout: Short);

        Assert.Equal(OutboundFaultKind.TimedOut, answer.Fault?.Kind);
    }

    [Fact]
    public async Task Send_WhenHeadersAreTooLong_ReportsBroken()
    {
        await using var receiver = await StubServer.StartAsync(context =>
        {
            context.Response.Headers["X-Long"] = new string('a', 20_000);
            return Task.CompletedTask;
        });
        using var client = Client(Local);

        using var answer = await SendAsync(client, receiver.Endpoint.AbsoluteUri);

        Assert.Equal(OutboundFaultKind.Broken, answer.Fault?.Kind);
    }

    [Fact]
    public async Task Send_WhenPortIsClosed_ReportsUnreachable()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        listener.Stop();
        using var client = Client(Local);

        using var answer = await SendAsync(client, $"http://127.0.0.1:{port}/");

        Assert.Equal(OutboundFaultKind.Unreachable, answer.Fault?.Kind);
    }

    [Fact]
    public async Task Send_WhenHostIsUnknown_ReportsUnreachable()
    {
        using var client = Client(Local, (_, _) => throw new SocketException((int)SocketError.HostNotFound));

        using var answer = await SendAsync(client, "https://nowhere.example/");

        Assert.Equal(
            new OutboundFault(OutboundFaultKind.Unreachable, "The host name could not be resolved."), answer.Fault);
    }

    [Fact]
    public async Task Send_WithHttpsToPlainHttpServer_ReportsTlsFault()
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        using var client = Client(Local);

        using var answer = await SendAsync(client, $"https://127.0.0.1:{receiver.Port}/");

        Assert.Equal(OutboundFaultKind.Tls, answer.Fault?.Kind);
    }

    private static GuardedClient Client(OutboundOptions options, ResolveHost? resolve = null) => new(
        Options.Create(options), resolve ?? Dns.GetHostAddressesAsync, TimeProvider.System,
        NullLogger<GuardedClient>.Instance);

    private static OutboundCall Call(string url, TimeSpan timeout, int redirectsMax, long bodyBytesMax) => new()
    {
        Url = url,
        CreateRequest = checkedUrl => new HttpRequestMessage(HttpMethod.Get, checkedUrl),
        Timeout = timeout,
        RedirectsMax = redirectsMax,
        BodyBytesMax = bodyBytesMax,
    };

    private static Task<OutboundResult> SendAsync(
        GuardedClient client, string url, TimeSpan? timeout = null, int redirectsMax = 0, long bodyBytesMax = 0) =>
        client.SendAsync(
            Call(url, timeout ?? Long, redirectsMax, bodyBytesMax), TestContext.Current.CancellationToken);

    private static async Task<string> ReadAsync(OutboundResult answer)
    {
        using var reader = new StreamReader(answer.Response!.Content, Encoding.UTF8);
        return await reader.ReadToEndAsync(TestContext.Current.CancellationToken);
    }

    private static Task RedirectAsync(HttpContext context, string location)
    {
        context.Response.StatusCode = StatusCodes.Status302Found;
        context.Response.Headers.Location = location;
        return Task.CompletedTask;
    }

    private static async Task Hang(CancellationToken until)
    {
        var end = new TaskCompletionSource();
        await using var ending = until.Register(() => end.TrySetResult());
        await end.Task;
    }

    // Ends with an exception when either side closes the connection.
    private static async Task SendHeadersSlowlyAsync(Stream stream)
    {
        await stream.WriteAsync("HTTP/1.1 200 OK\r\n"u8.ToArray());
        for (var i = 0; ; i++)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"X-{i}: a\r\n"));
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System);
        }
    }
}
