using System.Diagnostics;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Testing;
using Millrace.Worker.Pool;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Poison;

/// <summary>Tests, on real kernels, what happens when a conversion in isolation ends early.</summary>
[Trait("Suite", "engines")]
public sealed class IsolationTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Kill_CountsOnlyIfNoIdleKernelWasKilledRecently(bool killsIdle)
    {
        await using var worker = await RunningWorker.StartAsync();
        var regular = worker.Pool.ProcessIds;
        await using var kernel = await ((IKernelProvider)worker.Pool).TakeQuarantineKernelAsync(Cancel);
        using var isolated = Process.GetProcessById(worker.Pool.ProcessIds.Except(regular).Single());
        if (killsIdle) Kill(regular.Take(1));
        await Wait.UntilAsync(() => !killsIdle || !worker.Pool.ProcessIds.Contains(regular.First()));
        var spinning = isolated.TotalProcessorTime + TimeSpan.FromMilliseconds(300);
        var converting = kernel!.ConvertAsync(
            new ConversionRequest(
                BadImage.Faulty("spin"), TransformParser.Parse("width=100&format=jpeg").Value!.Transform));
        await Wait.UntilAsync(() => isolated.TotalProcessorTime >= spinning);

        isolated.Kill();

        Assert.Equal(!killsIdle, (await converting).Held);
    }

    [Fact]
    public async Task Confirmation_WhenItsKernelIsKilled_IsRepeatedOnSameWorker()
    {
        await using var worker = await RunningWorker.StartAsync();
        var (ticket, starts) = (worker.Ticket(BadImage.Faulty("crash")), 0);
        worker.Edge.OnStarted = _ =>
        {
            if (++starts is 2 or 3) Kill(worker.Pool.ProcessIds);
        };

        var requeueDelay = await worker.Queue.Put(ticket).End;

        Assert.Equal((null, 4), (requeueDelay, starts));
        Assert.True(Assert.Single(worker.Ledger.List()).IsQuarantined);
    }

    [Theory]
    [InlineData(CrashCause.Deadline, ConversionFailure.Quarantined)]
    [InlineData(CrashCause.Stall, ConversionFailure.WorkerLost)]
    public async Task Conversion_WhenAnotherWorkerConfirms_StopsWithoutStrike(
        CrashCause cause, ConversionFailure expected)
    {
        await using var worker = await RunningWorker.StartAsync();
        var (ticket, started) = (worker.Ticket(BadImage.Faulty("hang")), new TaskCompletionSource());
        worker.Edge.OnStarted = _ => started.TrySetResult();
        await AddStrikeAsync(round: 1);
        var converting = worker.ConvertAsync(ticket);
        await started.Task.WaitAsync(Doubles.WaitTimeout, Cancel);

        await AddStrikeAsync(round: 2);

        Assert.Equal(expected, (await converting).Failure);
        Assert.Equal(2, Assert.Single(worker.Ledger.List()).Strikes);

        Task AddStrikeAsync(int round) =>
            worker.Ledger.AddStrikeAsync(CreateStrike(worker, ticket, cause, round), Cancel);
    }

    // A paused worker reports its hang late, after the edge has retried the image in isolation on this worker.
    [Fact]
    public async Task Hang_InRetryAfterLostWorker_ConfirmsLateStrikeOfThatWorker()
    {
        await using var worker = await RunningWorker.StartAsync(
            RunningWorker.Faulty with { ConversionTimeout = TimeSpan.FromSeconds(2) });
        var retry = worker.Ticket(BadImage.Faulty("hang")) with { Strikes = 1 };
        await worker.ConvertAsync(retry);
        await worker.Ledger.AddStrikeAsync(CreateStrike(worker, retry, CrashCause.Stall, round: 1), Cancel);

        var next = await worker.ConvertAsync(worker.Ticket(BadImage.Faulty("hang")));

        Assert.Equal((ConversionFailure.WorkerLost, 0), (next.Failure, next.Timing.Attempts));
    }

    private static Strike CreateStrike(RunningWorker worker, Ticket ticket, CrashCause cause, int round) => new(
        new Guid(round, 0, 0, new byte[8]),
        Fingerprint.ForRequest(ticket.ContentHash, worker.Pool.Build, ticket.Transform), "somebody", cause, "other",
        TimeProvider.System.GetUtcNow(), null, WorkKind.None, new(round, IsIsolated: round > 1));

    private static void Kill(IEnumerable<int> ids)
    {
        foreach (var id in ids)
        {
            try
            {
                using var process = Process.GetProcessById(id);
                process.Kill();
            }
            catch (ArgumentException)
            {
                // The kernel was killed earlier, and the pool has reaped it since the list was made.
            }
        }
    }
}
