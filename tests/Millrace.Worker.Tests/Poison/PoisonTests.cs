using System.Runtime.InteropServices;
using Millrace.Core.Poison;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Tests.Kernels;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Poison;

/// <summary>Tests, on real kernels, how a worker contains poison images and which failures it reports.</summary>
[Trait("Suite", "engines")]
public sealed partial class PoisonTests
{
    private const int SignalKill = 9;
    private const int SignalStop = 19;
    private static readonly byte[] Good = TestFiles.Photo("p16-fossa.jpg");
    private static readonly byte[] PoisonImage = BadImage.Faulty("crash");

    [Theory]
    [InlineData("crash", ConversionFailure.KernelCrashed)]
    [InlineData("exit", ConversionFailure.KernelCrashed)]
    [InlineData("babble", ConversionFailure.KernelProtocol)]
    public async Task PoisonImage_WhenRepeated_IsQuarantinedAfterTwoCrashes(string fault, ConversionFailure first)
    {
        await using var worker = await RunningWorker.StartAsync();
        var pill = BadImage.Faulty(fault);

        var outcomes = new List<ConversionOutcome>();
        for (var i = 0; i < 6; i++)
        {
            outcomes.Add(await worker.ConvertAsync(worker.Ticket(pill, $"width={100 + i}")));
        }

        Assert.Equal(2, worker.Ledger.Strikes.Count);
        Assert.Equal(first, outcomes[0].Failure);
        Assert.All(outcomes.Skip(1), outcome => Assert.Equal(ConversionFailure.Quarantined, outcome.Failure));
        Assert.All(outcomes.Skip(1), outcome => Assert.Equal(0, outcome.Timing.Attempts));
        Assert.Single(worker.Ledger.Strikes.Select(strike => strike.Fingerprint).Distinct());
    }

    [Theory]
    [InlineData("spin", 1, ConversionFailure.KernelDeadline, CrashCause.Deadline)]
    [InlineData("memory", 30, ConversionFailure.KernelOutOfMemory, CrashCause.Memory)]
    public async Task DeadlineAndMemory_AreConfirmedInIsolationAndCountAgainstRequest(
        string fault, int seconds, ConversionFailure failure, CrashCause cause)
    {
        var pool = RunningWorker.Faulty with
        {
            ConversionTimeout = TimeSpan.FromSeconds(seconds),
            MemoryBytesMax = 300L << 20,
        };
        await using var worker = await RunningWorker.StartAsync(pool);
        var ticket = worker.Ticket(BadImage.Faulty(fault));

        var outcome = await worker.ConvertAsync(ticket);

        var entry = Assert.Single(worker.Ledger.List());
        Assert.Equal([false, true], worker.Ledger.Strikes.Select(strike => strike.Attempt.IsIsolated));
        Assert.Equal((failure, 2), (outcome.Failure, outcome.Timing.Attempts));
        Assert.Equal(Fingerprint.ForRequest(ticket.ContentHash, worker.Pool.Build, "width=100"), entry.Fingerprint);
        Assert.Equal((cause, true), (entry.Cause, entry.IsQuarantined));
    }

    [Fact]
    public async Task Image_WhenKernelIsStarvedOfCpu_IsRequeuedWithoutStrike()
    {
        await using var worker = await RunningWorker.StartAsync(
            RunningWorker.Faulty with { ConversionElapsedMax = TimeSpan.FromSeconds(1) });
        var ticket = worker.Ticket(BadImage.Faulty("hang"));

        var end = await worker.Queue.Put(ticket).End;

        Assert.Equal(TimeSpan.Zero, end);
        Assert.Contains(ticket.Id, worker.Edge.ReleasedClaims);
        Assert.Empty(worker.Ledger.Strikes);
    }

    [Fact]
    public async Task Image_WhenKernelIsOomKilled_IsRequeuedWithoutStrike()
    {
        using var memory = new FakeCgroup(limitBytes: 1_000_000_000);
        await using var worker = await RunningWorker.StartAsync(RunningWorker.Faulty with { Group = memory.Group });
        var kernels = worker.Pool.ProcessIds.Select(id => new ProcessorTime(id)).ToList();
        var idle = kernels.Max(kernel => kernel.Read());
        var ticket = worker.Ticket(BadImage.Faulty("spin"));
        var lease = worker.Queue.Put(ticket);

        // Only the kernel that is converting the image uses this much CPU time.
        Assert.True(SpinWait.SpinUntil(
            () => kernels.Max(kernel => kernel.Read()) > idle + TimeSpan.FromSeconds(1), Doubles.WaitTimeout));
        memory.Kills = 1;
        foreach (var kernel in worker.Pool.ProcessIds) Assert.Equal(0, kill(kernel, SignalKill));

        Assert.NotNull(await lease.End);
        Assert.Contains(ticket.Id, worker.Edge.ReleasedClaims);
        Assert.Empty(worker.Ledger.Strikes);
    }

    [Fact]
    public async Task Image_WhenContainerMemoryIsNearlyFull_IsRequeuedUpToDeliveryLimit()
    {
        using var memory = new FakeCgroup(limitBytes: 1_000_000_000);
        await using var worker = await RunningWorker.StartAsync(
            RunningWorker.Faulty with { Group = memory.Group }, new LeaseOptions { DeliveriesMax = 2 });
        memory.Write("memory.current", "999000000");

        var released = await worker.Queue.Put(worker.Ticket(BadImage.Faulty("hang")), deliveries: 1).End;
        var last = await worker.ConvertAsync(worker.Ticket(BadImage.Faulty("hang")), deliveries: 2);
        memory.Write("memory.current", "500000000");
        var next = await worker.ConvertAsync(worker.Ticket(Good));

        Assert.NotNull(released);
        Assert.Equal((ConversionFailure.QueueFull, null), (last.Failure, next.Failure));
        Assert.Empty(worker.Ledger.Strikes);
    }

    [Fact]
    public async Task PoisonImage_WithConcurrentCopies_CrashesAtMostOneKernelPerSlot()
    {
        await using var worker = await RunningWorker.StartAsync(RunningWorker.Faulty with { QuarantineQueueMax = 30 });

        var outcomes = await Task.WhenAll(
            Enumerable.Range(0, 30).Select(_ => worker.ConvertAsync(worker.Ticket(PoisonImage))));

        Assert.InRange(worker.Ledger.Strikes.Count, 2, worker.Pool.Concurrency + 1);
        Assert.All(outcomes, outcome => Assert.Contains(
            outcome.Failure,
            new ConversionFailure?[] { ConversionFailure.KernelCrashed, ConversionFailure.Quarantined }));
    }

    [Fact]
    public async Task ValidImages_WhilePoisonImagesAreSent_AllSucceed()
    {
        await using var worker = await RunningWorker.StartAsync();

        var work = Enumerable.Range(0, 40).Select(
            i => worker.ConvertAsync(worker.Ticket(i % 4 == 0 ? PoisonImage : Good)));
        var outcomes = await Task.WhenAll(work);

        Assert.Equal(30, outcomes.Count(outcome => outcome.Failure is null));
    }

    [Fact]
    public async Task Image_WhenAllKernelsHang_IsRequeuedUpToDeliveryLimit()
    {
        var leases = new LeaseOptions { TurnPatience = TimeSpan.FromSeconds(2), DeliveriesMax = 2 };
        var pool = RunningWorker.Faulty with { ConversionTimeout = TimeSpan.FromSeconds(8), DrainTimeout = default };
        await using var worker = await RunningWorker.StartAsync(pool, leases);
        var pills = Enumerable.Range(0, worker.Pool.Concurrency)
            .Select(number => worker.Ticket(BadImage.Faulty("hang"), $"width={100 + number}")).ToList();
        var hanging = pills.ConvertAll(pill => worker.Queue.Put(pill).End);
        await Task.WhenAll(pills.Select(worker.Edge.WaitForStartAsync));

        // Queues more tickets than can be fetched concurrently. The wait limit must start when a ticket is leased. If
        // it started at the fetch, the last tickets would wait until the kernels are free again.
        var behind = Enumerable.Range(0, 12).Select(_ => worker.Queue.Put(worker.Ticket(Good), deliveries: 1)).ToList();
        var released = await Task.WhenAll(behind.Select(lease => lease.End));
        var stillHang = hanging.All(pill => !pill.IsCompleted);
        var last = await worker.ConvertAsync(worker.Ticket(Good), deliveries: 2);
        await worker.StopAsync();

        Assert.All(released, delay => Assert.Equal(TimeSpan.Zero, delay));
        Assert.True(stillHang);
        Assert.Null(last.Failure);
    }

    [Fact]
    public async Task ExternalKill_IsAcquittedInQuarantineKernel()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ticket = worker.Ticket(Good, "width=800&format=avif&effort=4");
        var killed = 0;
        worker.Edge.OnStarted = _ => killed += killed == 0 ? KillAll(worker.Pool.ProcessIds) : 0;

        var outcome = await worker.ConvertAsync(ticket);
        var next = await worker.ConvertAsync(worker.Ticket(Good, "width=50"));

        Assert.True(killed > 0);
        Assert.Null(outcome.Failure);
        Assert.Null(next.Failure);

        // An external kill counts against the image only until it succeeds in quarantine, and is not charged to any
        // kind of work.
        Assert.All(worker.Ledger.Strikes, strike => Assert.Equal(
            (CrashCause.Killed, WorkKind.None), (strike.Cause, strike.Work)));
        Assert.Equal(worker.Ledger.Strikes.Select(strike => strike.Id), worker.Ledger.Acquitted);
    }

    [Fact]
    public async Task Crash_WithWatermark_CountsAgainstRequestInsteadOfImage()
    {
        await using var worker = await RunningWorker.StartAsync();
        const string transform = "width=100&watermark=upload";
        var marked = worker.Ticket(PoisonImage, transform, Good);

        var outcome = await worker.ConvertAsync(marked);

        Assert.Equal(ConversionFailure.KernelCrashed, outcome.Failure);
        Assert.All(worker.Ledger.Strikes, strike => Assert.Equal(
            Fingerprint.ForRequest(marked.ContentHash, worker.Pool.Build, transform), strike.Fingerprint),
            throwIfEmpty: true);
        Assert.Equal(
            PoisonVerdict.Clear,
            worker.Ledger.GetVerdict(
                Fingerprint.ForImage(marked.ContentHash, worker.Pool.Build),
                Fingerprint.ForRequest(marked.ContentHash, worker.Pool.Build, "width=100"), "tenant", null));
    }

    public static TheoryData<string, int, int> Suspicions() => new()
    {
        { "overdrawn", 0, 1 },
        { "tenant", 1, 1 },
        { "tenant", 0, 3 },
    };

    [Theory]
    [MemberData(nameof(Suspicions))]
    public async Task Suspect_ForAnyReason_RunsInQuarantineKernel(string tenant, int strikes, int deliveries)
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Ledger.OverBudgetTenant = "overdrawn";
        var ordinary = worker.Pool.ProcessIds.ToHashSet();
        var seen = new List<int>();
        worker.Edge.OnStarted = _ => seen.AddRange(worker.Pool.ProcessIds.Where(id => !ordinary.Contains(id)));

        var outcome = await worker.ConvertAsync(
            worker.Ticket(Good, tenant: tenant) with { Strikes = strikes }, deliveries);

        Assert.Null(outcome.Failure);
        Assert.Single(seen);
        Assert.Equal(ordinary, worker.Pool.ProcessIds.ToHashSet());
    }

    [Fact]
    public async Task Ticket_WhenRedeliveredOnce_IsNotSuspect()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ordinary = worker.Pool.ProcessIds.ToHashSet();
        var seen = new List<int>();
        worker.Edge.OnStarted = _ => seen.AddRange(worker.Pool.ProcessIds.Where(id => !ordinary.Contains(id)));

        var outcome = await worker.ConvertAsync(worker.Ticket(Good), deliveries: 2);

        Assert.Null(outcome.Failure);
        Assert.Empty(seen);
    }

    [Fact]
    public async Task Suspects_BeyondQueueLimit_AreRequeuedWhileOthersAreServed()
    {
        await using var worker = await RunningWorker.StartAsync(
            RunningWorker.Faulty with { QuarantineQueueMax = 1 },
            new LeaseOptions { UnreachableDelay = TimeSpan.FromMinutes(1) });
        worker.Ledger.OverBudgetTenant = "overdrawn";
        var suspects = Enumerable.Range(0, 8)
            .Select(_ => worker.Queue.Put(worker.Ticket(Good, "width=800&format=avif&effort=4", tenant: "overdrawn")))
            .ToList();

        var bystander = await worker.ConvertAsync(worker.Ticket(Good));
        var ends = await Task.WhenAll(suspects.Select(lease => lease.End));

        Assert.Null(bystander.Failure);
        Assert.Equal(6, ends.Count(end => end is { } delay && delay >= TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task PoisonImage_WhileLedgerIsDown_IsQuarantinedAfterTwoCrashes()
    {
        await using var worker = await RunningWorker.StartAsync();
        worker.Ledger.WriteError = new IOException("The ledger is unavailable.");

        var first = await worker.ConvertAsync(worker.Ticket(PoisonImage));
        var second = await worker.ConvertAsync(worker.Ticket(PoisonImage));
        var third = await worker.ConvertAsync(worker.Ticket(PoisonImage));
        var stored = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        worker.Ledger.OnStrike = _ =>
        {
            if (worker.Ledger.Strikes.Count == 2) stored.TrySetResult();
        };
        worker.Ledger.WriteError = null;
        await stored.Task.WaitAsync(Doubles.WaitTimeout, TestContext.Current.CancellationToken);

        Assert.Equal(
            [ConversionFailure.KernelCrashed, ConversionFailure.Quarantined, ConversionFailure.Quarantined],
            new[] { first.Failure, second.Failure, third.Failure });
        Assert.Equal(2, first.Timing.Attempts);
        Assert.Equal(2, worker.Ledger.Strikes.Select(strike => strike.Id).Distinct().Count());
    }

    [Theory]
    [InlineData("spin", ConversionFailure.KernelDeadline, ConversionFailure.Quarantined)]
    [InlineData("hang", ConversionFailure.WorkerLost, ConversionFailure.WorkerLost)]
    public async Task EndlessConversion_WhileLedgerIsDown_IsRejectedAfterTwoKernels(
        string fault, ConversionFailure failure, ConversionFailure rejection)
    {
        await using var worker = await RunningWorker.StartAsync(
            RunningWorker.Faulty with { ConversionTimeout = TimeSpan.FromSeconds(2) });
        worker.Ledger.WriteError = new IOException("The ledger is unavailable.");

        var first = await worker.ConvertAsync(worker.Ticket(BadImage.Faulty(fault)));
        var second = await worker.ConvertAsync(worker.Ticket(BadImage.Faulty(fault)));

        Assert.Equal((failure, 2), (first.Failure, first.Timing.Attempts));
        Assert.Equal((rejection, 0), (second.Failure, second.Timing.Attempts));
    }

    [Fact]
    public async Task Kernel_KilledBeforeItReadsTheImage_DoesNotCountAsAttempt()
    {
        await using var kernel = await TestKernel.StartAsync(
            TestFiles.FaultyKernel, TestContext.Current.CancellationToken);
        Assert.Equal(0, kill(kernel.ProcessId, SignalStop));
        Assert.True(SpinWait.SpinUntil(
            () => File.ReadAllText($"/proc/{kernel.ProcessId}/stat").Contains(") T ", StringComparison.Ordinal),
            Doubles.WaitTimeout));

        var converting = kernel.ConvertAsync(TestKernel.Request(Good[..1000]));
        Assert.Equal(0, kill(kernel.ProcessId, SignalKill));

        Assert.False((await converting).Held);
    }

    [Fact]
    public async Task Crashes_OfOneWorkKind_QuarantineOnlyThatKind()
    {
        await using var worker = await RunningWorker.StartAsync();
        for (byte variant = 0; variant < 3; variant++)
            await worker.ConvertAsync(worker.Ticket(BadImage.Faulty("crash", variant)));
        await worker.WaitForFullPoolAsync();
        var ordinary = worker.Pool.ProcessIds.ToHashSet();
        var alone = new List<string>();
        worker.Edge.OnStarted = ticket =>
        {
            if (worker.Pool.ProcessIds.Any(id => !ordinary.Contains(id))) alone.Add(ticket.Transform);
        };

        var others = await worker.ConvertAsync(worker.Ticket(Good, "width=100&format=webp"));
        var same = await worker.ConvertAsync(worker.Ticket(Good, "width=50"));

        Assert.Equal([null, null], new[] { others.Failure, same.Failure });
        Assert.Equal(["width=50"], alone);
    }

    [Fact]
    public async Task Strike_IsStoredBeforeResultIsDelivered()
    {
        await using var worker = await RunningWorker.StartAsync();
        var ticket = worker.Ticket(PoisonImage);
        var answeredBefore = new List<bool>();
        worker.Ledger.OnStrike = _ => answeredBefore.Add(worker.Edge.Delivered.Contains(ticket.Id));

        await worker.ConvertAsync(ticket);

        Assert.Equal([false, false], answeredBefore);
    }

    private static int KillAll(IReadOnlyCollection<int> processes) =>
        processes.Count(process => kill(process, SignalKill) == 0);

    [LibraryImport("libc")]
    private static partial int kill(int process, int signal);
}
