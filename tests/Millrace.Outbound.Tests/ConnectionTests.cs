using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Engines;

namespace Millrace.Outbound.Tests;

/// <summary>Tests connections to hosts with several addresses and connections through a proxy.</summary>
public sealed class ConnectionTests
{
    private static readonly OutboundOptions Local = new() { AllowHttp = true, AllowedNetworks = ["127.0.0.0/8"] };

    [Fact]
    public async Task Send_WhenFirstAddressDoesNotRespond_UsesSecondAddress()
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        var first = new IPEndPoint(IPAddress.Parse("127.0.0.2"), receiver.Port);

        // One unaccepted connection fills the listen backlog, so later connection attempts get no response.
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(first);
        silent.Listen(0);
        using var filling = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await filling.ConnectAsync(first, TestContext.Current.CancellationToken);
        using var client = Client(Local, (_, _) => Task.FromResult<IPAddress[]>([first.Address, IPAddress.Loopback]));

        using var answer = await SendAsync(client, $"http://hooks.example:{receiver.Port}/");

        Assert.Equal(HttpStatusCode.OK, answer.Response?.Status);
    }

    [Fact]
    public async Task Send_WhenFirstAddressRefusesConnection_UsesSecondAddress()
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        using var client = Client(Local, (_, _) => Task.FromResult<IPAddress[]>(
            [IPAddress.Parse("127.0.0.2"), IPAddress.Loopback]));

        using var answer = await SendAsync(client, $"http://hooks.example:{receiver.Port}/");

        Assert.Equal(HttpStatusCode.OK, answer.Response?.Status);
    }

    [Fact]
    public async Task Send_ThroughProxy_PassesHostNameWithoutResolving()
    {
        var asked = new List<string>();
        await using var proxy = await StubServer.StartAsync(context =>
        {
            asked.Add($"{context.Request.Method} {context.Request.Host}");
            if (HttpMethods.IsConnect(context.Request.Method)) context.Response.StatusCode = 403;
            return Task.CompletedTask;
        });
        var options = new OutboundOptions { AllowHttp = true, Proxy = proxy.Endpoint.AbsoluteUri };
        using var client = Client(options, (host, _) => throw new InvalidOperationException(host));

        using var plain = await SendAsync(client, "http://hooks.example:8080/");
        using var tunnel = await SendAsync(client, "https://hooks.example:8443/");

        Assert.Equal(HttpStatusCode.OK, plain.Response?.Status);
        Assert.Equal(OutboundFaultKind.Unreachable, tunnel.Fault?.Kind);
        Assert.Equal(["GET hooks.example:8080", "CONNECT hooks.example:8443"], asked);
    }

    [Theory]
    [InlineData("http://proxy.internal:3128", "64:ff9b::/96", 0)]
    [InlineData("proxy.internal:3128", "64:ff9b::/95", 2)]
    [InlineData("http://user:secret@proxy.internal:3128", "10.0.0.0/8", 2)]
    public void Settings_ProxyAndNat64Prefix_AreValidated(string proxy, string prefix, int failures)
    {
        var settings = new ConfigurationBuilder()
            .AddInMemoryCollection([new("Outbound:Proxy", proxy), new("Outbound:Nat64Prefixes:0", prefix)]).Build();
        using var services = new ServiceCollection()
            .AddSingleton<IConfiguration>(settings).AddOutbound().BuildServiceProvider();

        var thrown = Record.Exception(() => services.GetRequiredService<IOptions<OutboundOptions>>().Value);

        Assert.Equal(failures, (thrown as OptionsValidationException)?.Failures.Count() ?? 0);
    }

    private static GuardedClient Client(OutboundOptions options, ResolveHost resolve) =>
        new(Options.Create(options), resolve, TimeProvider.System, NullLogger<GuardedClient>.Instance);

    private static Task<OutboundResult> SendAsync(GuardedClient client, string url) => client.SendAsync(
        new OutboundCall
        {
            Url = url,
            CreateRequest = checkedUrl => new HttpRequestMessage(HttpMethod.Get, checkedUrl),
            Timeout = TimeSpan.FromSeconds(20),
        },
        TestContext.Current.CancellationToken);
}
