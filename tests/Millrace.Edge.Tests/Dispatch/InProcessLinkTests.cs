using System.Net;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Dispatch;

public sealed class InProcessLinkTests
{
    [Fact]
    public async Task Deliver_WhenAccepted_SharesBufferUntilResponseIsSent()
    {
        await using var edge = await DispatchServer.StartAsync(isEmbedded: true);
        var released = new TaskCompletionSource();

        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();
        using var fetched = await edge.Link.FetchAsync(ticket, Cancel);
        await edge.Link.NotifyStartedAsync(ticket);
        var outcome = Outcome(released.SetResult);
        var isTaken = await edge.Link.DeliverAsync(ticket, outcome, Cancel);
        outcome.Image!.Dispose();
        using var answer = await posting;

        Assert.True(isTaken);
        Assert.Equal(Ticket.InProcessSource, ticket.Source);
        Assert.Equal(ClaimStatus.Granted, fetched.Status);
        Assert.Equal("here", await answer.TextAsync());
        await released.Task.WaitAsync(EdgeServer.WaitTimeout, Cancel);
    }

    [Fact]
    public async Task Deliver_AfterClientDisconnects_IsRejectedAndWorkerKeepsBuffer()
    {
        await using var edge = await DispatchServer.StartAsync(isEmbedded: true);
        using var hangUp = new CancellationTokenSource();
        var released = 0;

        var posting = edge.ConvertAsync(null, hangUp.Token);
        var ticket = await edge.Queue.TakeAsync();
        using var fetched = await edge.Link.FetchAsync(ticket, Cancel);
        await hangUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => posting);
        await edge.Measured.UntilAsync("millrace.edge.requests", "outcome=hung_up");
        var bytes = fetched.Source.ToArray();
        var outcome = Outcome(() => released++);
        var isTaken = await edge.Link.DeliverAsync(ticket, outcome, Cancel);

        Assert.False(isTaken);
        Assert.Equal(FakeImages.Png(), bytes);
        Assert.Equal(0, released);
        outcome.Image!.Dispose();
        Assert.Equal(1, released);
    }

    [Fact]
    public async Task Fetch_AfterReleaseClaim_IsGranted()
    {
        await using var edge = await DispatchServer.StartAsync(isEmbedded: true);
        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();

        (await edge.Link.FetchAsync(ticket, Cancel)).Dispose();
        await edge.Link.ReleaseClaimAsync(ticket);
        using var again = await edge.Link.FetchAsync(ticket, Cancel);
        var damaged = ConversionOutcome.From(ConversionFailure.Damaged, "The image is truncated.");
        await edge.Link.DeliverAsync(ticket, damaged, Cancel);

        Assert.Equal(ClaimStatus.Granted, again.Status);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await posting).StatusCode);
    }

    private static ConversionOutcome Outcome(Action release) => ConversionOutcome.From(
        new ConvertedImage(
            "here"u8.ToArray(), ImageFormat.Webp, 20, 15, 1, new ImageHeader(ImageFormat.Png, 40, 30), release),
        new ConversionTiming(TimeSpan.Zero, TimeSpan.FromMilliseconds(5), 1));
}
