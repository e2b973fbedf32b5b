using Millrace.Core.Poison;
using Millrace.Testing;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Poison;

/// <summary>
/// When a client receives the response for a crash, every edge knows the image's strikes, however far the edge lags
/// behind the poison ledger. Otherwise the client's next request could crash a third kernel.
/// </summary>
[Trait("Suite", "engines")]
public sealed class StrikeReportingTests
{
    private static readonly byte[] PoisonImage = BadImage.Faulty("crash");

    [Fact]
    public async Task Response_AfterTwoCrashes_FollowsQuarantineOnLaggingEdge()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ticket = worker.Ticket(PoisonImage);
        var response = worker.Edge.WaitForOutcomeAsync(ticket);
        var wasLate = false;
        worker.OtherEdge.OnReport = async () =>
        {
            // A worker that does not wait for its report responds within this time.
            Task waiting = response.WaitAsync(TimeSpan.FromMilliseconds(200), TimeProvider.System);
            await Task.WhenAny(waiting);
            wasLate |= response.IsCompleted;
        };

        await worker.ConvertAsync(ticket);

        Assert.False(wasLate);
        Assert.True(Assert.Single(worker.OtherEdge.Known.List()).IsQuarantined);
    }

    [Fact]
    public async Task Report_IncludesStrikeOfAnotherWorker()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ticket = worker.Ticket(PoisonImage);
        var earlier = new Strike(
            new Guid(1, 0, 0, new byte[8]), Fingerprint.ForImage(ticket.ContentHash, worker.Pool.Build), "tenant",
            CrashCause.Signal, "another worker", TimeProvider.System.GetUtcNow(), null, WorkKind.None,
            new(Round: 1, IsIsolated: false));
        await worker.Ledger.AddStrikeAsync(earlier, TestContext.Current.CancellationToken);

        await worker.ConvertAsync(ticket);

        Assert.Equal(2, Assert.Single(worker.OtherEdge.Known.List()).Strikes);
    }

    [Fact]
    public async Task Rejection_IsAlsoPrecededByReport()
    {
        await using var worker = await RunningWorker.StartAsync();
        await worker.ConvertAsync(worker.Ticket(PoisonImage));
        var (ticket, wasDelivered) = (worker.Ticket(PoisonImage), (bool?)null);
        worker.OtherEdge.OnReport = () => Task.FromResult(wasDelivered = worker.Edge.Delivered.Contains(ticket.Id));

        await worker.ConvertAsync(ticket);

        Assert.False(wasDelivered);
    }

    [Fact]
    public async Task Report_WhenLedgerIsDown_IsStillSent()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Ledger.WriteError = new IOException("The ledger is down.");

        await worker.ConvertAsync(worker.Ticket(PoisonImage));

        Assert.True(Assert.Single(worker.OtherEdge.Known.List()).IsQuarantined);
    }

    [Fact]
    public async Task Convert_WithoutCrash_ReportsNothing()
    {
        await using var worker = await RunningWorker.StartAsync();
        var reports = 0;
        worker.OtherEdge.OnReport = () => Task.FromResult(Interlocked.Increment(ref reports));

        await worker.ConvertAsync(worker.Ticket(TestFiles.Photo("p16-fossa.jpg")));

        Assert.Equal(0, reports);
    }
}
