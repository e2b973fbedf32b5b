using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Poison;
using Millrace.Worker.Pool;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Poison;

/// <summary>Tests how a draining worker records lost kernels, and who confirms its strikes.</summary>
[Trait("Suite", "engines")]
public sealed class ShutdownStrikeTests
{
    private static readonly byte[] HangingImage = BadImage.Faulty("hang");
    private static readonly Guid OtherStrike = PoisonEvent.DeriveId("concurrent");

    private static KernelPoolOptions Impatient =>
        RunningWorker.Faulty with { ConversionTimeout = TimeSpan.FromSeconds(2) };

    [Fact]
    public async Task Hang_DuringShutdown_IsStoredBeforeTheTicketIsRequeued()
    {
        await using var worker = await RunningWorker.StartAsync(Impatient);
        var ticket = worker.Ticket(HangingImage);
        var lease = worker.Queue.Put(ticket);
        var wasRequeued = new List<bool>();
        worker.Ledger.OnStrike = _ => wasRequeued.Add(lease.End.IsCompleted);

        await DrainAsync(worker, ticket);

        Assert.Equal(TimeSpan.Zero, await lease.End);
        Assert.Equal(CrashCause.Stall, Assert.Single(worker.Ledger.Strikes).Cause);
        Assert.Equal([false], wasRequeued);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task FirstStrike_OfDrainingWorker_IsConfirmedOnlyByItsRequeuedTicket(bool isSameTicket, int attempts)
    {
        await using var draining = await RunningWorker.StartAsync(Impatient);
        var ticket = draining.Ticket(HangingImage);
        draining.Queue.Put(ticket);
        await DrainAsync(draining, ticket);
        var first = Assert.Single(draining.Ledger.Strikes);
        await using var next = await RunningWorker.StartAsync(Impatient);
        await AddAsync(next, first);
        await AddAsync(next, first with { Id = OtherStrike, Witness = "concurrent" });
        next.Edge.Hold(ticket, HangingImage);

        var outcome = await next.ConvertAsync(isSameTicket ? ticket : next.Ticket(HangingImage), deliveries: 2);

        Assert.Equal(attempts, outcome.Timing.Attempts);
        Assert.Equal(attempts, next.Ledger.Strikes.Count(strike => strike.Attempt is { IsIsolated: true }));
    }

    [Fact]
    public async Task LaterStrike_OfDrainingWorker_RejectsTheRequestInsteadOfRequeuingIt()
    {
        await using var worker = await RunningWorker.StartAsync(Impatient);
        var ticket = worker.Ticket(HangingImage);
        var lease = worker.Queue.Put(ticket);
        await worker.Edge.WaitForStartAsync(ticket);
        var request = PoisonSuspect.Create(ticket, starts: 1, worker.Build).Request;
        await AddAsync(worker, new Strike(
            OtherStrike, request, ticket.Tenant, CrashCause.Stall, "concurrent", TimeProvider.System.GetUtcNow(),
            request, WorkKind.None, new StrikeAttempt(Round: 1, IsIsolated: false)));

        await DrainAsync(worker, ticket);

        Assert.Null(await lease.End);
        Assert.Equal(ConversionFailure.WorkerLost, (await worker.Edge.WaitForOutcomeAsync(ticket)).Failure);
        Assert.Equal(2, worker.Ledger.Strikes.Count);
    }

    [Fact]
    public async Task ExternalKill_DuringShutdown_RecordsNoStrike()
    {
        await using var worker = await RunningWorker.StartAsync();
        var status = worker.Detector.GetStatus(PoisonSuspect.Create(worker.Ticket(HangingImage), starts: 1, "build"));
        var kill = new KernelTermination(KernelTerminationCause.Signal, new ChildExit(Posix.SignalKill, 0), "");
        var request = TestKernel.Request(HangingImage);

        var before = worker.Detector.RecordStrike(status, kill, request, isStopping: false);
        worker.BeginShutdown();
        var during = worker.Detector.RecordStrike(status, kill, request, isStopping: false);

        Assert.Equal(CrashCause.Killed, before?.Cause);
        Assert.Null(during);
    }

    private static async Task DrainAsync(RunningWorker worker, Ticket converting)
    {
        await worker.Edge.WaitForStartAsync(converting);
        worker.BeginShutdown();
        await worker.StopAsync();
    }

    private static Task<PoisonVerdict> AddAsync(RunningWorker worker, Strike strike) =>
        worker.Ledger.AddAsync(new PoisonEvent.Struck(strike), TestContext.Current.CancellationToken);
}
