using Microsoft.Extensions.Time.Testing;
using Millrace.Core.WorkerProtocol;
using Millrace.Worker.Edges;

namespace Millrace.Worker.Tests.Edges;

/// <summary>Tests an edge that is silent for longer than the ping timeout and then responds again.</summary>
public sealed class StalledEdgeTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Session_WhenEdgeResumes_IsUsedAgain()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = await ConnectAndStallAsync(edge);

        await edge.SendMessageAsync(SessionMessages.FormatPace(1));
        await RunUntilConnectedEdgesAsync(worker, 1, TimeSpan.Zero);
        using var claim = await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);

        Assert.Equal(ClaimStatus.Granted, claim.Status);
        Assert.Single(edge.Hellos);
    }

    [Fact]
    public async Task Fetch_WhileSessionIsSilent_ReplacesSession()
    {
        await using var edge = await FakeHttpEdge.StartAsync();
        await using var worker = await ConnectAndStallAsync(edge);

        using var claim = await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);

        Assert.Equal(2, edge.Hellos.Count);
        Assert.True(await edge.ClosedSessions.Reader.ReadAsync(Cancel).AsTask().WaitAsync(WaitTimeout, Cancel));
    }

    [Fact]
    public async Task Handshake_ThatOutlastsCall_IsCompleted()
    {
        var welcome = new TaskCompletionSource();
        await using var edge = await FakeHttpEdge.StartAsync();
        edge.WelcomeGate = welcome.Task;
        await using var worker = new LinkedWorker(
            change: options => new() { SecretPath = options.SecretPath }, time: _time);
        var first = worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);
        await RunUntilAsync(() => !edge.Hellos.IsEmpty, TimeSpan.Zero);
        await RunUntilAsync(() => first.IsCompleted, TimeSpan.FromMilliseconds(10));
        welcome.SetResult();
        await Assert.ThrowsAsync<IOException>(() => first);

        using var claim = await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);

        Assert.Equal(ClaimStatus.Granted, claim.Status);
        Assert.Single(edge.Hellos);
    }

    // Pings follow the real clock, so none is sent while the fake clock passes the timeout.
    private async Task<LinkedWorker> ConnectAndStallAsync(FakeHttpEdge edge)
    {
        var worker = new LinkedWorker(
            change: options => options with { PingInterval = WaitTimeout, IdleTimeout = TimeSpan.FromDays(1) },
            time: _time);
        using var claim = await worker.Link.FetchAsync(LinkedWorker.Ticket(edge.Address), Cancel);
        await RunUntilConnectedEdgesAsync(worker, 0, TimeSpan.FromSeconds(1));
        return worker;
    }

    private Task RunUntilConnectedEdgesAsync(LinkedWorker worker, int count, TimeSpan step) =>
        RunUntilAsync(() => ((HttpEdgeLink)worker.Link).ConnectedEdges.Count == count, step);

    private async Task RunUntilAsync(Func<bool> condition, TimeSpan step)
    {
        using var timeout = new CancellationTokenSource(WaitTimeout, TimeProvider.System);
        while (!condition())
        {
            _time.Advance(step);
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, timeout.Token);
        }
    }
}
