using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Tests.Dispatch;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Internal;

public sealed class SessionTimeoutTests
{
    private const string InvalidHandshake = "3041 ";
    private const string Disconnected = "3043 ";

    [Theory]
    [InlineData("00:00:00.100", false, "3048 ")]
    [InlineData("00:01:00", true, "3049 ")]
    public async Task Handshake_WithoutAnyMessage_IsNotReportedAsInvalid(string timeout, bool disconnects, string id)
    {
        await using var edge = await DispatchServer.StartAsync(settings: [("Edge:Internal:HelloTimeout", timeout)]);
        using var worker = FakeWorker.Create(edge, 1);

        await worker.ConnectAsync();
        if (disconnects) worker.Socket.Abort();

        await Wait.UntilAsync(() => HasLogged(edge, id) || HasLogged(edge, InvalidHandshake), "the log entry");
        Assert.False(HasLogged(edge, InvalidHandshake));
    }

    [Fact]
    public async Task Session_WithOnlyPongs_OutlastsSilentSession()
    {
        await using var edge = await DispatchServer.StartAsync(settings:
            [("Edge:Internal:PingInterval", "00:00:00.050"), ("Edge:Internal:PingTimeout", "00:00:01")]);
        using var idle = await FakeWorker.JoinAsync(edge, 1);
        // A WebSocket responds to pings only while it is being read.
        _ = idle.ReceiveMessageAsync();
        var fleet = edge.App.Services.GetRequiredService<Fleet>();

        // The first silent session started at almost the same time as the idle one, so either could time out first.
        for (var number = 2; number <= 3; number++)
        {
            using var silent = await FakeWorker.JoinAsync(edge, number);
            await Wait.UntilAsync(() => fleet.Find(silent.Identity.Instance) is null, "the ping timeout");
        }

        Assert.NotNull(fleet.Find(idle.Identity.Instance));
    }

    [Fact]
    public async Task Session_WhenWorkerDisconnectsFromStalledEdge_DoesNotCountWorkerAsLost()
    {
        var time = new FakeTimeProvider();
        await using var edge = await DispatchServer.StartAsync(
            services => services.AddSingleton<TimeProvider>(time), settings: ("Edge:Internal:PingTimeout", "00:00:03"));
        using var worker = await FakeWorker.JoinAsync(edge, 1);

        time.Advance(TimeSpan.FromSeconds(5));
        worker.Socket.Abort();

        await Wait.UntilAsync(() => HasLogged(edge, Disconnected), "the end of the session");
        Assert.False(edge.App.Services.GetRequiredService<Dispatcher>().Fleet.LostWorkerWithin(TimeSpan.MaxValue));
    }

    private static bool HasLogged(DispatchServer edge, string id) =>
        edge.Log.All.Any(line => line.Text.StartsWith(id, StringComparison.Ordinal));
}
