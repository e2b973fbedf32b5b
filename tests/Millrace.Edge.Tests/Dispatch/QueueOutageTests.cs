using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Tests.Dispatch;

public sealed class QueueOutageTests
{
    private static readonly WorkerIdentity Worker = new("w1", Guid.Empty, DispatchServer.Build, 1);

    [Theory]
    [InlineData("none", 9, ClaimStatus.Granted)]
    [InlineData("none", 11, ClaimStatus.Gone)]
    [InlineData("outage", 14, ClaimStatus.Granted)]
    [InlineData("outage", 16, ClaimStatus.Gone)]
    [InlineData("worker lost", 19, ClaimStatus.Granted)]
    [InlineData("worker lost", 21, ClaimStatus.Gone)]
    [InlineData("worker signed off", 11, ClaimStatus.Gone)]
    public async Task Ticket_AfterOutageOrWorkerLoss_WaitsLonger(string fault, int seconds, ClaimStatus expected)
    {
        var time = new FakeTimeProvider();
        await using var edge = await DispatchServer.StartAsync(services => services.AddSingleton<TimeProvider>(time));
        var dispatcher = edge.App.Services.GetRequiredService<Dispatcher>();
        var order = new ConversionOrder
        {
            Id = new Guid(1, 0, 0, new byte[8]),
            Tenant = "acme",
            Request = new ConversionRequest(new byte[1], new Transform { Width = 20 }),
            ContentHash = new string('a', 64),
            Header = new ImageHeader(ImageFormat.Jpeg, 40, 40, 1),
            Remaining = TimeSpan.FromSeconds(30),
        };

        if (fault.StartsWith("worker", StringComparison.Ordinal))
            await dispatcher.WorkerLeftAsync(Worker, isOrderly: fault == "worker signed off");

        var converting = dispatcher.ConvertAsync(order, TestContext.Current.CancellationToken);
        for (var second = 0; second < seconds; second++)
        {
            edge.Queue.HasLeader = !(fault == "outage" && second is > 2 and < 6);
            time.Advance(TimeSpan.FromSeconds(1));
        }

        using (var reply = dispatcher.Fetch(order.Id, Guid.AllBitsSet, isHedge: false))
            Assert.Equal(expected, reply.Status);
        time.Advance(order.Remaining);
        Assert.Equal(ConversionFailure.QueueDeadline, (await converting).Failure);
    }
}
