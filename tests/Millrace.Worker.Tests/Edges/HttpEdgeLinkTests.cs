using System.Text;
using Microsoft.AspNetCore.Http;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Testing;
using Millrace.Worker.Leases;

namespace Millrace.Worker.Tests.Edges;

/// <summary>Tests the HTTP edge link over real sockets, against a fake edge that each test configures.</summary>
public sealed class HttpEdgeLinkTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Fetch_WhenGranted_ReturnsSourceWatermarkAndRemainingTime()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        (string? Attempt, string? Worker) asked = default;
        edge.OnFetch = context =>
        {
            var headers = context.Request.Headers;
            asked = (headers[WorkerProtocolHttp.Attempt], headers[WorkerProtocolHttp.Worker]);
            return FakeHttpEdge.GrantAsync(context, [1, 2, 3], [4, 5]);
        };

        using var fetched = await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address, hedge: true), Cancel);

        Assert.Equal(ClaimStatus.Granted, fetched.Status);
        Assert.Equal([1, 2, 3], fetched.Source.ToArray());
        Assert.Equal([4, 5], fetched.Watermark.ToArray());
        Assert.Equal(TimeSpan.FromSeconds(1.5), fetched.Remaining);
        Assert.Equal(("2h", worker.Identity.Instance.ToString("N")), asked);
        Assert.Equal(worker.Identity, Assert.Single(edge.Hellos));
    }

    [Theory]
    [InlineData(StatusCodes.Status410Gone, ClaimStatus.Gone)]
    [InlineData(StatusCodes.Status409Conflict, ClaimStatus.Taken)]
    [InlineData(StatusCodes.Status429TooManyRequests, ClaimStatus.Later)]
    public async Task Fetch_WhenDenied_MapsStatusCode(int status, ClaimStatus answer)
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        edge.OnFetch = context => RespondAsync(context, status);

        using var fetched = await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);

        Assert.Equal(answer, fetched.Status);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Fetch_WhenSessionIsUnknown_ReconnectsOnce(int refusals, bool granted)
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        edge.OnFetch = context => refusals-- > 0
            ? RespondAsync(context, StatusCodes.Status412PreconditionFailed)
            : FakeHttpEdge.GrantAsync(context, [1], []);

        var fetch = worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);

        if (granted) (await fetch).Dispose();
        else await Assert.ThrowsAsync<IOException>(() => fetch);
        Assert.Equal(2, edge.Hellos.Count);
    }

    [Fact]
    public async Task Fetch_WhenConcurrent_SharesOneSession()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();

        var fetched = await Task.WhenAll(Enumerable.Range(0, 50).Select(
            _ => worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel)));

        foreach (var each in fetched) each.Dispose();
        Assert.Single(edge.Hellos);
    }

    [Fact]
    public async Task Secret_WhenWrong_FailsAndLogsOncePerMinute()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker(secret: "quite-another-secret");

        for (var i = 0; i < 3; i++)
        {
            await Assert.ThrowsAnyAsync<IOException>(
                () => worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel));
        }

        Assert.Single(worker.Log.All, line => line.Event == 2030);
        Assert.DoesNotContain(
            worker.Log.All, line => line.Text.Contains("another-secret", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("short")]
    [InlineData("with spaces in between")]
    [InlineData("")]
    public async Task Secret_WhenInvalid_PreventsStartup(string secret)
    {
        await using var worker = new LinkedWorker(secret);

        Assert.Throws<InvalidDataException>(() => worker.Link);
    }

    [Fact]
    public async Task Fetch_WhenBodyIsTruncated_ThrowsAndReleasesClaim()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        edge.OnFetch = async context =>
        {
            context.Response.Headers[WorkerProtocolHttp.SourceBytes] = "100";
            context.Response.Headers[WorkerProtocolHttp.RemainingMs] = "1500";
            context.Response.ContentLength = 100;
            await context.Response.Body.WriteAsync(new byte[10]);
            await context.Response.Body.FlushAsync();
            context.Abort();
        };

        await Assert.ThrowsAnyAsync<IOException>(
            () => worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel));

        await edge.ReleasedClaims.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
    }

    [Theory]
    [InlineData("2000", 2000)]
    [InlineData("10", 5)]
    [InlineData("-1", 10)]
    [InlineData("nonsense", 10)]
    [InlineData("1", 2000)]
    public async Task Fetch_WithInvalidLengths_Throws(string source, int total)
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker(bytesMax: 1000);
        edge.OnFetch = async context =>
        {
            context.Response.Headers[WorkerProtocolHttp.SourceBytes] = source;
            context.Response.Headers[WorkerProtocolHttp.RemainingMs] = "1500";
            context.Response.ContentLength = total;
            await context.Response.Body.WriteAsync(new byte[total]);
        };

        await Assert.ThrowsAnyAsync<IOException>(
            () => worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel));
    }

    [Fact]
    public async Task Fetch_WhenEdgeHangs_TimesOutAndReleasesClaim()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker(
            change: options => options with { RequestTimeout = TimeSpan.FromMilliseconds(500) });
        edge.OnFetch = context => Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);

        var exception = await Assert.ThrowsAnyAsync<IOException>(
            () => worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel));

        Assert.False(RetryingEdgeClient.IsConnectionRefused(exception));
        await edge.ReleasedClaims.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
    }

    [Fact]
    public async Task Fetch_WhenCanceled_ReleasesClaim()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        edge.OnFetch = async context =>
        {
            await hangUp.CancelAsync();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), hangUp.Token));

        await edge.ReleasedClaims.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
    }

    [Fact]
    public async Task Fetch_WhenEdgeIsDown_ReportsConnectionRefused()
    {
        var edge = await FakeHttpEdge.StartAsync();
        var ticket = LinkedWorker.Ticket(edge.Address);
        await edge.DisposeAsync();
        await using var worker = new LinkedWorker();

        var exception = await Assert.ThrowsAnyAsync<IOException>(() => worker.Link.FetchAsync(ticket, Cancel));

        Assert.True(RetryingEdgeClient.IsConnectionRefused(exception));
    }

    [Theory]
    [InlineData("here")]
    [InlineData("ftp://127.0.0.1/")]
    [InlineData("/etc/passwd")]
    public async Task Fetch_WithInvalidEdgeAddress_ReturnsGone(string source)
    {
        await using var worker = new LinkedWorker();

        using var fetched = await worker.Link.FetchAsync(LinkedWorker.Ticket(source), Cancel);

        Assert.Equal(ClaimStatus.Gone, fetched.Status);
    }

    [Fact]
    public async Task Fetch_BeyondEdgeLimit_FailsUntilSessionEnds()
    {
        await using var first = await FakeHttpEdge.StartAsync();
        await using var second = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker(change: options => options with { EdgesMax = 1 });
        (await worker.Link.FetchAsync(LinkedWorker.Ticket(first.Address), Cancel)).Dispose();

        await Assert.ThrowsAsync<IOException>(
            () => worker.Link.FetchAsync(LinkedWorker.Ticket(second.Address), Cancel));
        first.Drop();

        await Wait.UntilAsync(async () =>
        {
            try
            {
                (await worker.Link.FetchAsync(LinkedWorker.Ticket(second.Address), Cancel)).Dispose();
                return true;
            }
            catch (IOException)
            {
                return false;
            }
        });
    }

    [Theory]
    [InlineData(StatusCodes.Status204NoContent, true)]
    [InlineData(StatusCodes.Status410Gone, false)]
    public async Task Deliver_Image_SendsKernelReplyFrame(int status, bool taken)
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        edge.ResultStatus = status;
        var source = new ImageHeader(ImageFormat.Gif, 40, 30, 12, true, 9);
        byte[] bytes = [7, 8, 9];
        var outcome = ConversionOutcome.From(
            new ConvertedImage(bytes, ImageFormat.Webp, 20, 15, 7, source, null),
            new ConversionTiming(TimeSpan.Zero, TimeSpan.FromMilliseconds(12.5), 2));

        Assert.Equal(taken, await worker.Link.DeliverAsync(LinkedWorker.Ticket(edge.Address), outcome, Cancel));

        var (_, header, body) = Assert.Single(edge.Results);
        Assert.Equal("12500,2", header);
        Assert.Equal(bytes, body[KernelFrames.ReplyHeaderBytes..]);
        Assert.Equal(
            new KernelReplyHeader(1, 0, 0, 3, ImageFormat.Webp, 20, 15, 7, source), KernelReplyHeader.Read(body, 1000));
    }

    [Fact]
    public async Task Deliver_Failure_IncludesReason()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        var outcome = ConversionOutcome.From(ConversionFailure.Damaged, "The image is truncated.");

        Assert.True(await worker.Link.DeliverAsync(LinkedWorker.Ticket(edge.Address), outcome, Cancel));

        var body = Assert.Single(edge.Results).Body;
        Assert.Equal((int)ConversionFailure.Damaged, KernelReplyHeader.Read(body, 1000)?.Failure);
        Assert.Equal("The image is truncated.", Encoding.UTF8.GetString(body.AsSpan(KernelFrames.ReplyHeaderBytes)));
    }

    [Fact]
    public async Task NotifyStarted_IsSentInSession()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        var ticket = LinkedWorker.Ticket(edge.Address);
        (await worker.Link.FetchAsync(ticket, Cancel)).Dispose();

        await worker.Link.NotifyStartedAsync(ticket);

        var heard = await edge.Messages.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
        Assert.Equal(ticket.Id, SessionMessages.ParseStarted(heard));
    }

    [Fact]
    public async Task Session_WhenEdgeDropsIt_ReopensForNextTicket()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        var ticket = LinkedWorker.Ticket(edge.Address);
        (await worker.Link.FetchAsync(ticket, Cancel)).Dispose();
        await edge.SendMessageAsync(SessionMessages.FormatPace(3));
        await Wait.UntilAsync(() => Task.FromResult(worker.Paces.Median > 2));

        edge.Drop();
        await Wait.UntilAsync(() => Task.FromResult(worker.Paces.Median < 2));
        // The edge's clock is removed before its speed report, so no further wait is needed.
        Assert.Null(worker.Clocks.GetRemainingTime(ticket));
        (await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel)).Dispose();

        Assert.Equal(2, edge.Hellos.Count);
    }

    [Fact]
    public async Task Session_WhenWorkerStops_IsClosed()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using (var worker = new LinkedWorker())
        {
            (await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel)).Dispose();
        }

        await edge.ClosedSessions.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
    }

    [Fact]
    public async Task Session_WhenIdle_IsClosed()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker(
            change: options => options with { IdleTimeout = TimeSpan.FromMilliseconds(300) });
        (await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel)).Dispose();

        await edge.ClosedSessions.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel);
    }

    [Fact]
    public async Task Welcome_SetsEdgeClock()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = new LinkedWorker();
        var ticket = LinkedWorker.Ticket(edge.Address);

        Assert.Null(worker.Clocks.GetRemainingTime(ticket));
        (await worker.Link.FetchAsync(ticket, Cancel)).Dispose();

        Assert.InRange(
            worker.Clocks.GetRemainingTime(ticket)!.Value, TimeSpan.FromMinutes(59), TimeSpan.FromMinutes(60));
    }

    [Fact]
    public async Task MutualTls_ValidatesBothCertificates()
    {
        using var authority = new TestAuthority();
        using var stranger = new TestAuthority();
        await using var edge = await FakeHttpEdge.StartAsync(authority);
        await using var worker = new LinkedWorker(change: options => options with
        {
            CertificatePath = authority.WriteChain("worker"),
            AuthorityPath = authority.WriteBundle(stranger),
        });
        await using var distrustful = new LinkedWorker(change: options => options with
        {
            CertificatePath = authority.WriteChain("distrustful"),
            AuthorityPath = stranger.RootPath,
        });
        await using var unknown = new LinkedWorker(change: options => options with
        {
            CertificatePath = stranger.WriteChain("unknown"),
            AuthorityPath = authority.RootPath,
        });

        using var fetched = await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);
        using var plain = await worker.Link.FetchAsync(LinkedWorker.Ticket("http://127.0.0.1:1"), Cancel);

        Assert.Equal(ClaimStatus.Granted, fetched.Status);
        Assert.Equal(ClaimStatus.Gone, plain.Status);
        var rejection = await Assert.ThrowsAnyAsync<IOException>(
            () => distrustful.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel));
        Assert.Contains("CN=edge", rejection.Message, StringComparison.Ordinal);
        await Assert.ThrowsAnyAsync<IOException>(
            () => unknown.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel));
    }

    private static Task RespondAsync(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        return Task.CompletedTask;
    }
}
