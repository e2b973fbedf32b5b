using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Millrace.Edge.Tests.Http.Serving;

public sealed class DrainingTests
{
    [Fact]
    public async Task Stop_DuringDrainDelay_ServesRequestsButFailsReadiness()
    {
        var held = new BlockingConverter();
        await using var server = await EdgeServer.StartAsync(held.ConvertAsync);
        var inFlight = server.ConvertAsync();
        await held.WaitForCallAsync();

        // Only raises the stop signal. The host code that would then close the listener does not run in this test.
        server.App.Lifetime.StopApplication();
        var ready = await server.Client.GetAsync("/health/ready", TestContext.Current.CancellationToken);
        var live = await server.Client.GetAsync("/health/live", TestContext.Current.CancellationToken);
        var late = server.ConvertAsync();
        held.Release();

        await ready.ProblemAsync(503, "stopping");
        Assert.Equal(TimeSpan.FromSeconds(1), ready.Headers.RetryAfter?.Delta);
        Assert.Equal(HttpStatusCode.OK, live.StatusCode);
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), ((await inFlight).StatusCode, (await late).StatusCode));

        // Closing the connection sends the client's next request to another edge.
        Assert.True((await late).Headers.ConnectionClose);
    }

    [Fact]
    public async Task Stop_DuringDrainDelay_KeepsListenerOpen()
    {
        await using var server = await EdgeServer.StartAsync(settings: ("Edge:Serving:DrainDelay", "00:01:00"));
        using var hurry = new CancellationTokenSource();

        var stopping = server.App.StopAsync(hurry.Token);
        var served = await server.ConvertAsync();
        await hurry.CancelAsync();
        await stopping.WaitAsync(EdgeServer.WaitTimeout, TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.OK, served.StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => server.ConvertAsync());
    }

    [Fact]
    public async Task Stop_WithoutDelay_FinishesRequestInFlight()
    {
        var held = new BlockingConverter();
        await using var server = await EdgeServer.StartAsync(held.ConvertAsync);
        var inFlight = server.ConvertAsync();
        await held.WaitForCallAsync();

        var stopping = server.App.StopAsync(TestContext.Current.CancellationToken);
        held.Release();
        await stopping.WaitAsync(EdgeServer.WaitTimeout, TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.OK, (await inFlight).StatusCode);
    }

    [Fact]
    public async Task Stop_AfterDrainTimeout_AbortsRequests()
    {
        var held = new BlockingConverter();
        await using var server = await EdgeServer.StartAsync(
            held.ConvertAsync, settings: ("Edge:Serving:DrainTimeout", "00:00:00.200"));
        var inFlight = server.ConvertAsync();
        await held.WaitForCallAsync();

        await server.App.StopAsync(TestContext.Current.CancellationToken)
            .WaitAsync(EdgeServer.WaitTimeout, TestContext.Current.CancellationToken);

        await Assert.ThrowsAsync<HttpRequestException>(() => inFlight);
    }

    [Fact]
    public async Task Options_SetHostShutdownTimeout()
    {
        await using var server = await EdgeServer.StartAsync(settings:
            [("Edge:Serving:DrainDelay", "00:00:00.500"), ("Edge:Serving:DrainTimeout", "00:00:07")]);

        var host = server.App.Services.GetRequiredService<IOptions<HostOptions>>().Value;

        Assert.Equal(TimeSpan.FromSeconds(7.5), host.ShutdownTimeout);
    }

    [Theory]
    [InlineData("Edge:Serving:RateGrace", "00:00:00.500")]
    [InlineData("Edge:Admission:Lanes", "0")]
    [InlineData("Edge:Convert:BodyTimeout", "01:00:00")]
    [InlineData("Edge:Health:StallTimeout", "00:00:00")]
    public async Task Options_WhenOutOfRange_PreventStartup(string key, string value)
    {
        var failure = await Assert.ThrowsAsync<OptionsValidationException>(
            () => EdgeServer.StartAsync(settings: (key, value)));

        Assert.Contains(key.Split(':')[^1], failure.Message, StringComparison.Ordinal);
    }
}
