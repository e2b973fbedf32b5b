using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Poison;

/// <summary>Tests, on real kernels, when the strike against an image for a lost worker is lifted.</summary>
[Trait("Suite", "engines")]
public sealed class AcquittalTests
{
    private static readonly byte[] Good = TestFiles.Photo("p16-fossa.jpg");
    private static readonly byte[] Other = TestFiles.Photo("p17-kleiber.jpg");
    private int _losses;

    [Fact]
    public async Task Success_AfterWorkerLoss_ReturnsImageToRegularKernels()
    {
        await using var worker = await RunningWorker.StartAsync();
        var alone = WatchKernels(worker);
        var loss = await AddWorkerLossAsync(worker, worker.Ticket(Good));
        var acquitted = WhenAcquitted(worker, loss.Id);

        var first = await worker.ConvertAsync(worker.Ticket(Good));
        await acquitted;
        var aloneFirst = alone.Count;
        var same = await worker.ConvertAsync(worker.Ticket(Good));
        var another = await worker.ConvertAsync(worker.Ticket(Good, "width=50"));

        Assert.All([first, same, another], outcome => Assert.Null(outcome.Failure));
        Assert.Equal((1, 1), (aloneFirst, alone.Count));
        Assert.Equal([loss.Id], worker.Ledger.Acquitted);
        Assert.Empty(worker.Ledger.List());
    }

    [Fact]
    public async Task Success_WhileIdenticalRequestsWait_MovesThemToRegularKernels()
    {
        await using var worker = await RunningWorker.StartAsync(leases: new() { TurnPatience = Doubles.WaitTimeout });
        var alone = WatchKernels(worker);
        await AddWorkerLossAsync(worker, worker.Ticket(Good));

        var tickets = Enumerable.Range(0, 8).Select(_ => worker.Ticket(Good)).ToList();
        var outcomes = await Task.WhenAll(tickets.Select(ticket => worker.ConvertAsync(ticket)));

        // The second conversion may start before the first one's acquittal is stored.
        Assert.All(outcomes, outcome => Assert.Null(outcome.Failure));
        Assert.InRange(alone.Distinct().Count(), 1, 3);
    }

    [Theory]
    [InlineData(1, 2, null, true)]
    [InlineData(0, 3, null, true)]
    [InlineData(1, 1, null, false)]
    [InlineData(1, 2, "down", false)]
    public async Task FlaggedTicket_WhileQuarantineIsBusy_UsesRegularKernelIfLedgerIsClear(
        int strikes, int deliveries, string? lag, bool isConverted)
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Ledger.LagReason = lag;
        using var busy = await worker.Slots.Quarantine.AcquireAsync(1, TestContext.Current.CancellationToken);

        var requeueDelay = await worker.Queue.Put(worker.Ticket(Good) with { Strikes = strikes }, deliveries).End;

        Assert.Equal((isConverted, isConverted ? 1 : 0), (requeueDelay is null, worker.Edge.Fetches.Count));
    }

    [Fact]
    public async Task QuarantineSlot_AfterSuccess_IsHeldUntilAcquittalIsStored()
    {
        await using var worker = await RunningWorker.StartAsync();
        var known = new TaskCompletionSource();
        using var place = new KernelSlot(
            worker.Slots, Lane.Interactive, TimeProvider.System, TestContext.Current.CancellationToken);
        await place.TryEnterQuarantineAsync();

        place.KeepQuarantineUntil(known.Task);
        place.ReleaseSlots();
        var before = worker.Slots.QuarantineInUse;
        known.SetResult();

        Assert.Equal((1, 0), (before, worker.Slots.QuarantineInUse));
    }

    [Fact]
    public async Task FullQuarantineQueue_FailsOnlyOnLastDelivery()
    {
        var pool = RunningWorker.Faulty with { QuarantineQueueMax = 0, ConversionTimeout = TimeSpan.FromSeconds(8) };
        await using var worker = await RunningWorker.StartAsync(pool, new LeaseOptions { DeliveriesMax = 2 });
        var hanging = worker.Ticket(BadImage.Faulty("hang"));
        await AddWorkerLossAsync(worker, hanging);
        await AddWorkerLossAsync(worker, worker.Ticket(Good));
        var first = worker.ConvertAsync(hanging);
        await worker.Edge.WaitForStartAsync(hanging);

        var back = await worker.Queue.Put(worker.Ticket(Good), deliveries: 1).End;
        var told = await worker.ConvertAsync(worker.Ticket(Good), deliveries: 2);
        await first;

        Assert.True(back > TimeSpan.Zero);
        Assert.Equal(ConversionFailure.QueueFull, told.Failure);
    }

    [Fact]
    public async Task MissingKernel_FailsOnlyOnLastDelivery()
    {
        var pool = RunningWorker.Faulty with { QueueTimeout = TimeSpan.FromMilliseconds(10) };
        await using var worker = await RunningWorker.StartAsync(pool, new LeaseOptions { DeliveriesMax = 2 });
        await worker.Pool.StopAsync(TestContext.Current.CancellationToken);
        await Task.WhenAll(Enumerable.Range(0, pool.KernelsMax + pool.Spares)
            .Select(_ => ((IKernelProvider)worker.Pool).ConvertOnceAsync(TestKernel.Request(Good))));

        var delay = await worker.Queue.Put(worker.Ticket(Good), deliveries: 1).End;
        var last = await worker.ConvertAsync(worker.Ticket(Good), deliveries: 2);

        Assert.True(delay > TimeSpan.Zero);
        Assert.Equal(ConversionFailure.NoKernel, last.Failure);
    }

    [Fact]
    public async Task Success_WithAnotherTransform_DoesNotAcquit()
    {
        await using var worker = await RunningWorker.StartAsync();
        var alone = WatchKernels(worker);
        var loss = await AddWorkerLossAsync(worker, worker.Ticket(Good));
        var acquitted = WhenAcquitted(worker, loss.Id);

        await worker.ConvertAsync(worker.Ticket(Good, "width=50"));
        await worker.ConvertAsync(worker.Ticket(Good, "width=50"));
        await worker.ConvertAsync(worker.Ticket(Good));
        await acquitted;
        await worker.ConvertAsync(worker.Ticket(Good, "width=50"));

        // The interrupted transform ran in quarantine. If the other one had lifted the strike, it would not have.
        Assert.Single(alone);
    }

    [Fact]
    public async Task Interruption_WhileQuarantineIsBusy_DelaysOnlyItsOwnTransform()
    {
        await using var worker = await RunningWorker.StartAsync();
        var loss = CreateLossStrike(worker, worker.Ticket(Good));
        await worker.Ledger.AddStrikeAsync(loss, TestContext.Current.CancellationToken);
        using var busy = await worker.Slots.Quarantine.AcquireAsync(1, TestContext.Current.CancellationToken);

        Assert.Null(await worker.Queue.Put(worker.Ticket(Good, "width=50")).End);
        Assert.NotNull(await worker.Queue.Put(worker.Ticket(Good)).End);
        Assert.Empty(worker.Ledger.Acquitted);
    }

    [Fact]
    public async Task Success_AfterKernelCrash_DoesNotAcquit()
    {
        await using var worker = await RunningWorker.StartAsync();
        var death = CreateLossStrike(worker, worker.Ticket(Good)) with { Cause = CrashCause.Signal };
        await worker.Ledger.AddStrikeAsync(death, TestContext.Current.CancellationToken);
        var loss = await AddWorkerLossAsync(worker, worker.Ticket(Other));
        var acquitted = WhenAcquitted(worker, loss.Id);

        var outcome = await worker.ConvertAsync(worker.Ticket(Good));
        await worker.ConvertAsync(worker.Ticket(Other));
        await acquitted;

        // Acquittals are written in order, so one for the first image would already have been stored.
        Assert.Null(outcome.Failure);
        Assert.Equal([loss.Id], worker.Ledger.Acquitted);
        Assert.Equal(death.Fingerprint, Assert.Single(worker.Ledger.List()).Fingerprint);
    }

    [Fact]
    public async Task Success_DoesNotLiftStrikesAddedDuringAttempt()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ticket = worker.Ticket(Good);
        var before = await AddWorkerLossAsync(worker, ticket);
        var acquitted = WhenAcquitted(worker, before.Id);
        // A second strike without an attempt would quarantine the image, which stops its conversion.
        var meanwhile = CreateLossStrike(worker, ticket) with
        {
            At = before.At.AddMinutes(-1),
            Attempt = new(Round: 1, IsIsolated: false),
        };
        worker.Edge.OnStarted = _ => Assert.True(
            worker.Ledger.AddStrikeAsync(meanwhile, TestContext.Current.CancellationToken).IsCompletedSuccessfully);

        Assert.Null((await worker.ConvertAsync(ticket)).Failure);
        await acquitted;

        var left = Assert.Single(worker.Ledger.GetHistory(meanwhile.Fingerprint).GetLiftable(meanwhile.Request!.Value));
        Assert.Equal(meanwhile.Id, left.Id);
    }

    [Fact]
    public async Task PoisonImage_WhenQuarantineKernelCrashes_IsQuarantined()
    {
        await using var worker = await RunningWorker.StartAsync();
        var pill = BadImage.Faulty("crash");
        await AddWorkerLossAsync(worker, worker.Ticket(pill));

        var outcome = await worker.ConvertAsync(worker.Ticket(pill));
        var next = await worker.ConvertAsync(worker.Ticket(pill));

        Assert.Equal(
            (ConversionFailure.KernelCrashed, 1, ConversionFailure.Quarantined),
            (outcome.Failure, outcome.Timing.Attempts, next.Failure));
        Assert.Empty(worker.Ledger.Acquitted);
    }

    [Fact]
    public async Task Acquittal_WhileLedgerIsDown_DoesNotBlockAndIsStoredLater()
    {
        await using var worker = await RunningWorker.StartAsync();
        var loss = await AddWorkerLossAsync(worker, worker.Ticket(Good));
        var acquitted = WhenAcquitted(worker, loss.Id);
        worker.Ledger.WriteError = new IOException("The ledger is unavailable.");

        var outcome = await worker.ConvertAsync(worker.Ticket(Good));
        worker.Ledger.WriteError = null;
        await acquitted;

        Assert.Null(outcome.Failure);
        Assert.Empty(worker.Ledger.List());
    }

    /// <summary>Returns a list that collects the process IDs of quarantine kernels as conversions start.</summary>
    private static List<int> WatchKernels(RunningWorker worker)
    {
        var (ordinary, alone) = (worker.Pool.ProcessIds.ToHashSet(), new List<int>());
        worker.Edge.OnStarted = _ =>
        {
            lock (alone) alone.AddRange(worker.Pool.ProcessIds.Where(id => !ordinary.Contains(id)));
        };
        return alone;
    }

    private static Task WhenAcquitted(RunningWorker worker, Guid strike)
    {
        var heard = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        worker.Ledger.OnAcquitted = lifted =>
        {
            if (lifted == strike) heard.TrySetResult();
        };
        return heard.Task.WaitAsync(Doubles.WaitTimeout, TestContext.Current.CancellationToken);
    }

    /// <summary>Adds the strike that an edge reports when a worker is lost while converting the ticket.</summary>
    private async Task<Strike> AddWorkerLossAsync(RunningWorker worker, Ticket ticket)
    {
        var loss = CreateLossStrike(worker, ticket);
        await worker.Ledger.AddStrikeAsync(loss, TestContext.Current.CancellationToken);
        return loss;
    }

    private Strike CreateLossStrike(RunningWorker worker, Ticket ticket) => new(
        new Guid(++_losses, 0, 0, new byte[8]), Fingerprint.ForImage(ticket.ContentHash, worker.Pool.Build),
        "somebody", CrashCause.Worker, "edge", TimeProvider.System.GetUtcNow().AddSeconds(_losses - 60),
        Fingerprint.ForRequest(ticket.ContentHash, worker.Pool.Build, ticket.Transform), WorkKind.None,
        new(Round: _losses, IsIsolated: false));
}
