using Microsoft.AspNetCore.Http;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Worker.Tests.Edges;

/// <summary>
/// Tests releasing a claim. If the edge misses the release, it treats the claim as held until the request times out.
/// </summary>
public sealed class ReleaseClaimTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(null)]
    [InlineData(StatusCodes.Status503ServiceUnavailable)]
    public async Task ReleaseClaim_WhenHttpRequestFails_IsSentInSession(int? status)
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        edge.ReleaseClaimStatus = status;
        var ticket = LinkedWorker.Ticket(edge.Address);
        (await worker.Link.FetchAsync(ticket, Cancel)).Dispose();

        await worker.Link.ReleaseClaimAsync(ticket);

        var heard = await edge.Messages.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
        Assert.Equal(ticket.Id, SessionMessages.ParseLeft(heard));
    }

    [Fact]
    public async Task ReleaseClaim_WhenHttpRequestSucceeds_IsNotSentInSession()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        var ticket = LinkedWorker.Ticket(edge.Address);
        (await worker.Link.FetchAsync(ticket, Cancel)).Dispose();

        await worker.Link.ReleaseClaimAsync(ticket);
        await worker.Link.NotifyStartedAsync(ticket);

        var heard = await edge.Messages.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
        Assert.Equal(ticket.Id, SessionMessages.ParseStarted(heard));
    }
}
