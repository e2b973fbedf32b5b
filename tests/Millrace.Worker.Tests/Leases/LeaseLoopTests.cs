using Millrace.Core.Availability;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Testing;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker.Tests.Leases;

/// <summary>Tests how a worker with real kernels completes and releases leases.</summary>
[Trait("Suite", "engines")]
public sealed class LeaseLoopTests
{
    private const string Slow = "width=800&format=avif&effort=4";
    private static readonly byte[] Good = TestFiles.Photo("p16-fossa.jpg");

    // A short drain timeout, for tests whose conversions never finish.
    private static readonly KernelPoolOptions ShortDrain = RunningWorker.Faulty with
    {
        DrainTimeout = TimeSpan.FromMilliseconds(50),
    };

    [Fact]
    public async Task Lease_WithValidImage_IsDeliveredAndCompleted()
    {
        await using var worker = await RunningWorker.StartAsync();

        var outcomes = await Task.WhenAll(
            Enumerable.Range(0, 30).Select(_ => worker.ConvertAsync(worker.Ticket(Good))));

        Assert.All(outcomes, outcome => Assert.Equal((100, 1), (outcome.Image?.Width, outcome.Timing.Attempts)));
        Assert.Equal(worker.Pool.Concurrency + 1, worker.Queue.Credit?.Tickets);
    }

    [Fact]
    public async Task Lease_WithInfoTicketFromVersion02_DeliversMetadata()
    {
        await using var worker = await RunningWorker.StartAsync();

        var image = (await worker.ConvertAsync(worker.Ticket(Good, "tell:7-0-4-3"))).Image!;

        Assert.Equal(ImageFormat.Jpeg, image.Format);
        Assert.Equal(28, ImageMetadata.Read(image.Bytes.Span)!.Blurhash!.Length);
    }

    [Fact]
    public async Task Leases_AreCountedByCauseOfOutcome()
    {
        await using var worker = await RunningWorker.StartAsync();
        await worker.ConvertAsync(worker.Ticket(Good));
        await worker.ConvertAsync(worker.Ticket(Good, "width=nonsense"));
        var late = worker.Ticket(Good);
        worker.Clocks.Update(late.Source, late.Deadline + TimeSpan.FromSeconds(1));
        await worker.Queue.Put(late).End;
        worker.Edge.FetchStatus = ClaimStatus.Taken;
        worker.Clocks.Update(late.Source, late.Deadline - TimeSpan.FromMinutes(1));
        await worker.Queue.Put(worker.Ticket(Good)).End;
        worker.Edge.FetchStatus = ClaimStatus.Gone;
        await worker.Queue.Put(worker.Ticket(Good)).End;

        await worker.StopAsync();

        Assert.Equal(new ResponseCounts(2, 0, 1, 1), worker.Counts);
    }

    [Theory]
    [InlineData("width=nonsense")]
    [InlineData("%%%")]
    [InlineData("tell:nothing")]
    [InlineData("width=100&format=auto")]
    public async Task Lease_WithInvalidTransform_DeliversFailure(string transform)
    {
        await using var worker = await RunningWorker.StartAsync();

        var outcome = await worker.ConvertAsync(worker.Ticket(Good, transform));

        Assert.Equal((ConversionFailure.TransformImpossible, 0), (outcome.Failure, outcome.Timing.Attempts));
    }

    [Fact]
    public async Task Lease_PastDeadlineOnEdgesClock_IsDroppedWithoutFetch()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ticket = worker.Ticket(Good);
        worker.Clocks.Update(ticket.Source, ticket.Deadline + TimeSpan.FromSeconds(1));

        var lease = worker.Queue.Put(ticket);

        Assert.Null(await lease.End);
        Assert.Empty(worker.Edge.Fetches);
    }

    [Fact]
    public async Task Lease_PastDeadlineOnlyOnLocalClock_IsConverted()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ticket = worker.Ticket(Good) with
        {
            Deadline = TimeProvider.System.GetUtcNow() - TimeSpan.FromMinutes(1),
            Remaining = TimeSpan.FromSeconds(1),
        };

        var outcome = await worker.ConvertAsync(ticket);

        Assert.Null(outcome.Failure);
    }

    [Fact]
    public async Task Lease_WhenDeadlinePassesWhileWaiting_IsDroppedAndReleasesClaim()
    {
        await using var worker = await RunningWorker.StartAsync(ShortDrain with { Kernels = 1 });
        var slow = worker.Ticket(BadImage.Faulty("hang"));
        var held = worker.Queue.Put(slow);
        await worker.Edge.WaitForStartAsync(slow);
        worker.Edge.Remaining = TimeSpan.FromMilliseconds(1);

        var late = worker.Queue.Put(worker.Ticket(Good));

        Assert.Null(await late.End);
        Assert.Equal(late.Ticket.Id, Assert.Single(worker.Edge.ReleasedClaims));
        Assert.Empty(worker.Edge.Delivered);
        Assert.False(held.End.IsCompleted);
    }

    [Fact]
    public async Task Lease_WhenWorkerStopsWhileWaiting_IsRequeuedAndReleasesClaim()
    {
        await using var worker = await RunningWorker.StartAsync(ShortDrain with { Kernels = 1 });
        var slow = worker.Ticket(BadImage.Faulty("hang"));
        worker.Queue.Put(slow);
        await worker.Edge.WaitForStartAsync(slow);
        var claimed = worker.Ticket(Good);
        var lease = worker.Queue.Put(claimed);
        await worker.Edge.WaitForFetchAsync(claimed);

        await worker.StopAsync();

        Assert.Equal(TimeSpan.Zero, await lease.End);
        Assert.Contains(claimed.Id, worker.Edge.ReleasedClaims);
    }

    [Theory]
    [InlineData(ClaimStatus.Gone)]
    [InlineData(ClaimStatus.Taken)]
    public async Task Lease_WhenClaimIsGoneOrTaken_IsCompleted(ClaimStatus answer)
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Edge.FetchStatus = answer;

        Assert.Null(await worker.Queue.Put(worker.Ticket(Good)).End);
    }

    [Fact]
    public async Task Lease_WhenEdgeDefersClaim_IsRequeuedWithDelay()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Edge.FetchStatus = ClaimStatus.Later;

        var delay = await worker.Queue.Put(worker.Ticket(Good)).End;

        Assert.InRange(delay!.Value, TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task Lease_WhenEdgeRefusesConnections_IsCompletedAfterOneRetry()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Edge.Unreachable = MemoryEdge.Refused();

        Assert.Null(await worker.Queue.Put(worker.Ticket(Good)).End);
        Assert.Equal(2, worker.Edge.Fetches.Count);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(5, false)]
    public async Task Lease_WhenEdgeHangs_IsRequeuedUpToDeliveryLimit(int deliveries, bool released)
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Edge.Unreachable = new IOException("The edge did not respond.");

        var end = await worker.Queue.Put(worker.Ticket(Good), deliveries).End;

        Assert.Equal(released, end is not null);
    }

    [Fact]
    public async Task Lease_WithSlowFetch_IsConvertedInsteadOfRequeued()
    {
        var leases = new LeaseOptions { TurnPatience = TimeSpan.FromSeconds(1) };
        await using var worker = await RunningWorker.StartAsync(leases: leases);
        worker.Edge.FetchTime = 2 * leases.TurnPatience;

        var outcome = await worker.ConvertAsync(worker.Ticket(Good));

        Assert.Null(outcome.Failure);
        Assert.Empty(worker.Edge.ReleasedClaims);
    }

    [Fact]
    public async Task Result_WhenDeliveryFails_IsSentAgain()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Edge.DeliveriesLost = 3;

        var outcome = await worker.ConvertAsync(worker.Ticket(Good));

        Assert.Null(outcome.Failure);
    }

    [Fact]
    public async Task Result_WhenEdgeRefusesConnections_IsDroppedWithoutRetry()
    {
        await using var worker = await RunningWorker.StartAsync();
        (worker.Edge.DeliveriesLost, worker.Edge.DeliveryFailure) = (3, MemoryEdge.Refused());

        Assert.Null(await worker.Queue.Put(worker.Ticket(Good)).End);
        Assert.Equal(2, worker.Edge.DeliveriesLost);
    }

    [Fact]
    public async Task Result_WhenNotDeliveredInTime_IsDropped()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Edge.DeliveriesLost = int.MaxValue;
        worker.Edge.Remaining = TimeSpan.FromMilliseconds(1);

        Assert.Null(await worker.Queue.Put(worker.Ticket(Good)).End);
    }

    [Fact]
    public async Task Result_WhenClientDisconnected_IsDiscarded()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Edge.IsClientDisconnected = true;

        Assert.Null(await worker.Queue.Put(worker.Ticket(Good)).End);
    }

    [Fact]
    public async Task Lease_InUnsupportedLane_IsRequeuedWithoutFetch()
    {
        await using var worker = await RunningWorker.StartAsync();

        var end = await worker.Queue.Put(worker.Ticket(Good, lane: Lane.Bulk), deliveries: 1000).End;

        Assert.InRange(end!.Value, TimeSpan.FromSeconds(15), TimeSpan.FromSeconds(45));
        Assert.Empty(worker.Edge.Fetches);
    }

    [Fact]
    public async Task InteractiveWork_IsNotBlockedByHeavyWork()
    {
        await using var worker = await RunningWorker.StartAsync(
            ShortDrain, new LeaseOptions { TurnPatience = TimeSpan.FromMinutes(1) });
        var slow = Enumerable.Range(0, 8)
            .Select(_ => worker.Queue.Put(worker.Ticket(BadImage.Faulty("spin"), lane: Lane.Heavy))).ToList();

        var quick = await Task.WhenAll(
            Enumerable.Range(0, 10).Select(_ => worker.ConvertAsync(worker.Ticket(Good))));

        Assert.All(quick, outcome => Assert.Null(outcome.Failure));
        Assert.All(slow, lease => Assert.False(lease.End.IsCompleted));
    }

    [Fact]
    public async Task Fetches_AreAtMostOneAheadOfKernels()
    {
        await using var worker = await RunningWorker.StartAsync(ShortDrain);
        var tickets = Enumerable.Range(0, 10).Select(_ => worker.Ticket(BadImage.Faulty("hang"))).ToList();
        foreach (var ticket in tickets) worker.Queue.Put(ticket);

        await Wait.UntilAsync(() => worker.Edge.Fetches.Count >= worker.Pool.Concurrency + 1);
        await Task.WhenAll(worker.Edge.WaitForStartAsync(tickets[0]), worker.Edge.WaitForStartAsync(tickets[1]));

        Assert.Equal(worker.Pool.Concurrency + 1, worker.Edge.Fetches.Count);
    }

    [Fact]
    public async Task Stop_UnderLoad_FinishesRunningConversionsAndRequeuesRest()
    {
        await using var worker = await RunningWorker.StartAsync();
        var tickets = Enumerable.Range(0, 12).Select(_ => worker.Ticket(Good, Slow)).ToList();
        var leases = tickets.Select(ticket => worker.Queue.Put(ticket)).ToList();
        await Task.WhenAll(worker.Edge.WaitForStartAsync(tickets[0]), worker.Edge.WaitForStartAsync(tickets[1]));

        await worker.StopAsync();
        var ends = await Task.WhenAll(leases.Select(lease => lease.End));

        Assert.Equal(worker.Edge.Delivered.Count, ends.Count(end => end is null));
        Assert.InRange(worker.Edge.Delivered.Count, 2, 11);
        Assert.All(ends.Where(end => end is not null), end => Assert.Equal(TimeSpan.Zero, end));
        Assert.Equal("The worker is shutting down.", worker.Health.NotReadyReason);
        Assert.Empty(worker.Pool.ProcessIds);
    }

    [Fact]
    public async Task Stop_AfterDrainTimeout_RequeuesRunningConversions()
    {
        await using var worker = await RunningWorker.StartAsync(ShortDrain);
        var ticket = worker.Ticket(BadImage.Faulty("hang"));
        var lease = worker.Queue.Put(ticket);
        await worker.Edge.WaitForStartAsync(ticket);

        await worker.StopAsync();

        Assert.Equal(TimeSpan.Zero, await lease.End);
        Assert.Contains(ticket.Id, worker.Edge.ReleasedClaims);
        Assert.Empty(worker.Ledger.Strikes);
    }

    [Fact]
    public async Task LeaseStream_AfterFailure_IsReopened()
    {
        await using var worker = await RunningWorker.StartAsync(prepare: worker => worker.Queue.Break(streams: 2));

        var outcome = await worker.ConvertAsync(worker.Ticket(Good));

        Assert.Null(outcome.Failure);
        Assert.Null(worker.Health.NotReadyReason);
    }

    [Fact]
    public async Task Health_WhileLeaseStreamFails_IsNotReady()
    {
        await using var worker = await RunningWorker.StartAsync(
            prepare: worker => worker.Queue.Break(streams: int.MaxValue));

        await Wait.UntilAsync(() => worker.Health.NotReadyReason == "Reading from the queue failed.");
    }

    [Fact]
    public async Task Health_WhenNoCellIsReachable_ReportsReason()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Queue.Health = [new CellHealth(0, false, "No leader.", [])];

        Assert.Contains("No leader.", worker.Health.NotReadyReason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Credit_WhileEdgesReportWorkerAsSlow_Shrinks()
    {
        await using var worker = await RunningWorker.StartAsync(RunningWorker.Faulty with { Kernels = 5 });
        worker.Paces.Update("http://edge", 3);
        await worker.ConvertAsync(worker.Ticket(Good));
        var slow = worker.Queue.Credit!.Tickets;

        worker.Paces.Update("http://edge", 1.4);
        await worker.ConvertAsync(worker.Ticket(Good));
        await Wait.UntilAsync(() => worker.Queue.Credit.Tickets == 6);

        Assert.InRange(slow, 2, 3);
    }

    [Theory]
    [InlineData(false, 2, false)]
    [InlineData(false, 2.1, true)]
    [InlineData(true, 1.5, true)]
    [InlineData(true, 1.4, false)]
    public void IsSlow_HasHysteresis(bool before, double pace, bool isSlow)
    {
        Assert.Equal(isSlow, KernelSlots.IsSlow(before, pace));
    }
}
