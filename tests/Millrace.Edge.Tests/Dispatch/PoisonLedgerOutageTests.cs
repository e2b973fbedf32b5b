using System.Net;
using Microsoft.Extensions.Time.Testing;
using Millrace.Edge.Dispatch;

namespace Millrace.Edge.Tests.Dispatch;

/// <summary>An edge contains poison images on its own while the poison ledger is unavailable.</summary>
public sealed class PoisonLedgerOutageTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Post_WhenImageCrashesTwoWorkers_IsNotSentToThird(bool isOneLeft)
    {
        await using var edge = await DispatchServer.StartAsync();
        edge.Ledger.LagReason = "down";
        using var first = await FakeWorker.JoinAsync(edge, 1);
        using var second = await FakeWorker.JoinAsync(edge, 2);
        using var third = isOneLeft ? await FakeWorker.JoinAsync(edge, 3) : null;

        var posting = edge.ConvertAsync();
        await KillAsync(edge, first);
        await KillAsync(edge, second);

        await (await posting).ProblemAsync(503, "image-held");
        await (await edge.ConvertAsync()).ProblemAsync(503, "image-held");
    }

    [Theory]
    [InlineData("down", 0)]
    [InlineData(null, 1)]
    public async Task Post_SuccessAfterLoss_IsAcquittedByEdgeOnlyIfLedgerIsDown(string? behind, int left)
    {
        await using var edge = await DispatchServer.StartAsync();
        edge.Ledger.LagReason = behind;
        using var first = await FakeWorker.JoinAsync(edge, 1);
        using var second = await FakeWorker.JoinAsync(edge, 2);
        var posting = edge.ConvertAsync();
        await KillAsync(edge, first);
        await ServeAsync(edge, second, posting);
        Assert.Single(edge.Ledger.List());

        await ServeAsync(edge, second, edge.ConvertAsync());

        Assert.Equal(left, edge.Ledger.List().Count);
    }

    [Fact]
    public void Readiness_WaitsForLedgerOnlyAtStartup()
    {
        var time = new FakeTimeProvider();
        var readiness = new PoisonLedgerReadiness(new MemoryLedger { LagReason = "down" }, time);

        time.Advance(TimeSpan.FromSeconds(14));
        Assert.Equal("down", readiness.NotReadyReason);

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(readiness.NotReadyReason);
    }

    private static async Task KillAsync(DispatchServer edge, FakeWorker worker) =>
        await worker.CrashDuringAsync(await edge.Queue.TakeAsync());

    private static async Task ServeAsync(DispatchServer edge, FakeWorker worker, Task<HttpResponseMessage> posting)
    {
        var ticket = await edge.Queue.TakeAsync();
        await worker.ClaimAsync(ticket);
        (await worker.DeliverAsync(ticket)).Dispose();
        Assert.Equal(HttpStatusCode.OK, (await posting).StatusCode);
    }
}
