using System.Net;
using System.Text.Json.Nodes;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Edge.Status;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Dispatch;

/// <summary>A lost session is a reason to isolate an image or to hold it, but never to quarantine it.</summary>
public sealed class LostSessionTests
{
    [Fact]
    public async Task Image_WhenAllSessionsBreakRepeatedly_IsServedAndClearedOnReconnection()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var spare = await FakeWorker.JoinAsync(edge, 9);
        for (var outages = 0; ; outages++)
        {
            using var first = await FakeWorker.JoinAsync(edge, 1);
            using var second = await FakeWorker.JoinAsync(edge, 2);
            Assert.Empty(edge.Ledger.List());
            if (outages > new PoisonRules().AcquittalsMax) break;

            // After a loss, the requests for an image run one at a time until one succeeds.
            await ServeAsync(spare, [edge.ConvertAsync()], [await edge.Queue.TakeAsync()]);
            Task<HttpResponseMessage>[] responses = [edge.ConvertAsync(), edge.ConvertAsync()];
            await StartAsync(edge, first);
            await StartAsync(edge, second);

            first.Crash();
            second.Crash();

            await ServeAsync(spare, responses, [await edge.Queue.TakeAsync(), await edge.Queue.TakeAsync()]);
            var entry = Assert.Single(edge.Ledger.List());
            Assert.Equal((2, false, null), (entry.Strikes, entry.IsQuarantined, entry.HeldUntil));
        }
    }

    [Fact]
    public async Task Image_WhenEdgeIsDraining_GetsNoStrike()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var lost = await FakeWorker.JoinAsync(edge, 1);
        using var spare = await FakeWorker.JoinAsync(edge, 2);
        var response = edge.ConvertAsync();
        await StartAsync(edge, lost);

        edge.App.Lifetime.StopApplication();
        lost.Crash();

        await ServeAsync(spare, [response], [await edge.Queue.TakeAsync()]);
        Assert.Empty(edge.Ledger.List());
    }

    [Fact]
    public async Task Hold_SetsRetryAfterAndShowsInOverviewAsUnavailable()
    {
        await using var edge = await DispatchServer.StartAsync(services => services.AddEdgeLocalOverview());
        using var worker = await FakeWorker.JoinAsync(edge, 1);
        var response = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();
        await worker.ClaimAsync(ticket);
        edge.Ledger.Quarantine(Fingerprint.ForImage("aa", "1"));
        for (var round = 1; round <= 5; round++)
        {
            await edge.Ledger.AddStrikeAsync(
                new(new Guid(round, 1, 0, new byte[8]), Fingerprint.ForImage(ticket.ContentHash, DispatchServer.Build),
                    "open", CrashCause.Stall, "w", TimeProvider.System.GetUtcNow(), null, WorkKind.None,
                    new(round, IsIsolated: true)),
                Cancel);
        }

        (await worker.FailAsync(ticket, ConversionFailure.WorkerLost)).Dispose();

        foreach (var held in new[] { await response, await edge.ConvertAsync() })
        {
            Assert.InRange(held.Headers.RetryAfter!.Delta!.Value.TotalSeconds, 161, 640);
            await held.ProblemAsync(503, "image-held");
        }
        var overview = JsonNode.Parse(await worker.Client.GetStringAsync("/admin/v1/overview", Cancel))!["items"]![0]!;
        Assert.Equal("""{"held":1,"quarantined":1}""", overview["blockedImages"]!.ToJsonString());
        Assert.Equal("degraded", (string)overview["state"]!);
        Assert.Equal(0, (double)overview["availability"]![0]!["availability"]!);
    }

    private static async Task StartAsync(DispatchServer edge, FakeWorker worker)
    {
        var ticket = await edge.Queue.TakeAsync();
        await worker.ClaimAsync(ticket);
        await worker.NotifyStartedAsync(ticket);
        using var timeout = new CancellationTokenSource(EdgeServer.WaitTimeout);
        var started = $"Started: ticket {ticket.Id}";
        while (!edge.Log.All.Any(line => line.Text.Contains(started, StringComparison.Ordinal)))
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, timeout.Token);
    }

    private static async Task ServeAsync(FakeWorker worker, Task<HttpResponseMessage>[] responses, Ticket[] tickets)
    {
        foreach (var ticket in tickets)
        {
            await worker.ClaimAsync(ticket);
            (await worker.DeliverAsync(ticket)).Dispose();
        }
        Assert.All(await Task.WhenAll(responses), response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
    }
}
