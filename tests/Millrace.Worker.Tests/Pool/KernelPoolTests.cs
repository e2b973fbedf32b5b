using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Tests.Pool;

/// <summary>Tests the pool with real kernels, including the outcomes that callers get when kernels crash.</summary>
[Trait("Suite", "engines")]
public sealed partial class KernelPoolTests
{
    private const int SignalKill = 9;
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly byte[] Good = TestFiles.Photo("p16-fossa.jpg");

    private static KernelPoolOptions Faulty => TestKernel.Options(TestFiles.FaultyKernel);

    [Fact]
    public async Task Convert_ManyConcurrentImages_AllSucceed()
    {
        await using var running = await RunningPool.StartAsync(Faulty);

        var outcomes = await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => running.ConvertAsync(Good)));

        Assert.All(outcomes, outcome => Assert.Equal(100, outcome.Image?.Width));
    }

    [Fact]
    public async Task Kill_AnyKernelUnderLoad_FailsNoConversion()
    {
        await using var running = await RunningPool.StartAsync(Faulty);
        var work = Enumerable.Range(0, 300).Select(_ => running.ConvertAsync(Good)).ToList();
        var done = Task.WhenAll(work);
        var kernels = running.Pool.ProcessIds.Count;

        for (var kills = 0; kills < 3; kills++)
        {
            await Task.WhenAny([done, .. work.Where(task => !task.IsCompleted)]);
            var killed = running.Pool.ProcessIds.First();
            Assert.Equal(0, kill(killed, SignalKill));
            await Wait.UntilAsync(
                () => running.Pool.ProcessIds is var now && now.Count == kernels && !now.Contains(killed));
        }

        Assert.All(await done, outcome => Assert.Null(outcome.Failure));
    }

    [Fact]
    public async Task Kill_AllKernelsWhileIdle_NextImagesAreServed()
    {
        await using var running = await RunningPool.StartAsync(Faulty);
        var killed = running.Pool.ProcessIds.ToHashSet();
        foreach (var process in killed) Assert.Equal(0, kill(process, SignalKill));
        await Wait.UntilAsync(() => !running.Pool.ProcessIds.Any(killed.Contains));

        var outcomes = await Task.WhenAll(running.ConvertAsync(Good), running.ConvertAsync(Good))
            .WaitAsync(WaitTimeout, Cancel);

        Assert.All(outcomes, outcome => Assert.Null(outcome.Failure));
    }

    public static TheoryData<string, ConversionFailure> Deadly() => new()
    {
        { "crash", ConversionFailure.KernelCrashed },
        { "exit", ConversionFailure.KernelCrashed },
        { "hang", ConversionFailure.WorkerLost },
        { "spin", ConversionFailure.KernelDeadline },
        { "memory", ConversionFailure.KernelOutOfMemory },
        { "babble", ConversionFailure.KernelProtocol },
    };

    [Theory]
    [MemberData(nameof(Deadly))]
    public async Task Convert_PoisonImage_ReportsFailureWithoutAffectingOthers(string fault, ConversionFailure failure)
    {
        var options = Faulty with { ConversionTimeout = TimeSpan.FromSeconds(3), MemoryBytesMax = 300L << 20 };
        await using var running = await RunningPool.StartAsync(options);

        var bystanders = Enumerable.Range(0, 20).Select(_ => running.ConvertAsync(Good)).ToList();
        var deadly = await running.ConvertAsync(BadImage.Faulty(fault)).WaitAsync(WaitTimeout, Cancel);
        bystanders.AddRange(Enumerable.Range(0, 20).Select(_ => running.ConvertAsync(Good)));

        Assert.Equal((failure, 2), (deadly.Failure, deadly.Timing.Attempts));
        Assert.All(await Task.WhenAll(bystanders), outcome => Assert.Null(outcome.Failure));
    }

    [Fact]
    public async Task Convert_LargeResultsOnSmallMachine_RunSequentially()
    {
        const string large = "width=5000&height=3000&fit=fill&enlarge=true&format=jpeg";
        var options = Faulty with
        {
            Kernels = 2,
            TotalMemoryBytesMax = 1L << 30,
            ConversionTimeout = TimeSpan.FromSeconds(5),
        };
        await using var running = await RunningPool.StartAsync(options);

        var first = ((IKernelProvider)running.Pool).ConvertOnceAsync(
            TestKernel.Request(BadImage.Faulty("hang"), large));
        var small = await running.ConvertAsync(Good);
        var wasFirstUnderWay = !first.IsCompleted;
        var second = await running.ConvertAsync(Good, large);

        Assert.True(first.IsCompleted, "Two large conversions ran concurrently.");
        Assert.True(wasFirstUnderWay, "A small conversion waited for a large one.");
        Assert.Equal((null, null), (small.Failure, second.Failure));
        Assert.Equal(KernelTerminationCause.Stalled, (await first).Death?.Cause);
    }

    [Fact]
    public async Task Convert_OnJustKilledKernel_ReportsSignal()
    {
        // Either the send or the pending read can detect the kill first. Repeating the test covers both cases.
        for (var time = 0; time < 12; time++)
        {
            await using var kernel = await TestKernel.StartAsync(TestFiles.FaultyKernel, Cancel);
            Assert.Equal(0, kill(kernel.ProcessId, SignalKill));
            SpinWait.SpinUntil(() => IsGone(kernel.ProcessId));

            var answer = await kernel.ConvertAsync(TestKernel.Request(Good));

            Assert.False(answer.Held);
            Assert.Equal(KernelTerminationCause.Signal, answer.Death!.Cause);
        }
    }

    [Fact]
    public async Task Convert_WhenQueueIsFull_IsRejectedImmediately()
    {
        await using var running = await RunningPool.StartAsync(Faulty with { Kernels = 1, QueueMax = 2 });
        var held = Enumerable.Range(0, 3)
            .Select(_ => running.ConvertAsync(Good, "width=800&format=avif&effort=4")).ToList();

        var refused = await running.ConvertAsync(Good);

        Assert.Equal(ConversionFailure.QueueFull, refused.Failure);
        Assert.Equal(0, refused.Timing.Attempts);
        Assert.All(await Task.WhenAll(held), outcome => Assert.Null(outcome.Failure));
    }

    [Fact]
    public async Task Convert_WhenNoKernelBecomesFreeInTime_IsRejected()
    {
        var options = Faulty with
        {
            Kernels = 1,
            Spares = 2,
            QueueTimeout = TimeSpan.FromMilliseconds(100),
            ConversionTimeout = TimeSpan.FromSeconds(2),
        };
        await using var running = await RunningPool.StartAsync(options);
        var held = running.ConvertAsync(BadImage.Faulty("hang"));

        var refused = await running.ConvertAsync(Good);
        var after = await held;
        var next = await running.ConvertAsync(Good);

        Assert.Equal(ConversionFailure.QueueDeadline, refused.Failure);
        Assert.Equal(ConversionFailure.WorkerLost, after.Failure);
        Assert.Null(next.Failure);
    }

    [Fact]
    public async Task Convert_WhenCanceledInQueue_ReleasesSlot()
    {
        await using var running = await RunningPool.StartAsync(Faulty with { Kernels = 1, QueueMax = 1 });
        var held = running.ConvertAsync(Good, "width=800&format=avif&effort=4");
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var waiting = running.Pool.ConvertAsync(TestKernel.Request(Good), hangUp.Token);

        await hangUp.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        var next = await running.ConvertAsync(Good);
        Assert.Null(next.Failure);
        Assert.Null((await held).Failure);
    }

    [Fact]
    public async Task Convert_AfterRecycleLimit_ReplacesKernelWithoutFailures()
    {
        await using var running = await RunningPool.StartAsync(Faulty with { Kernels = 1, RecycleAfter = 5 });
        var before = running.Pool.ProcessIds.ToHashSet();

        while (running.Pool.ProcessIds.Any(before.Contains))
        {
            Assert.Null((await running.ConvertAsync(Good).WaitAsync(WaitTimeout, Cancel)).Failure);
        }
    }

    [Fact]
    public async Task Stop_FinishesRunningConversionsAndRejectsNewOnes()
    {
        await using var running = await RunningPool.StartAsync(Faulty);
        var held = running.ConvertAsync(Good, "width=800&format=avif&effort=4");

        var stopping = running.Pool.StopAsync(Cancel);
        var late = await running.ConvertAsync(Good);
        await stopping;

        Assert.Null((await held).Failure);
        Assert.Equal(ConversionFailure.Stopping, late.Failure);
        Assert.Empty(running.Pool.ProcessIds);
    }

    [Fact]
    public async Task Start_ProductionKernelWithFaultInjection_FailsWithReason()
    {
        var exception = await Assert.ThrowsAsync<KernelStartException>(
            () => RunningPool.StartAsync(Faulty with { KernelPath = TestFiles.ProductionKernel }));

        Assert.Contains("fault injection is not available", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_WhenKernelIsMissing_ExplainsHowToBuildIt()
    {
        var exception = await Assert.ThrowsAsync<FileNotFoundException>(
            () => RunningPool.StartAsync(Faulty with { KernelPath = "/nowhere/kernel" }));

        Assert.Contains("./dev build", exception.Message, StringComparison.Ordinal);
    }

    // Checks that the process is a zombie and that all of its threads have exited. The last thread closes the socket.
    private static bool IsGone(int process) =>
        File.ReadAllText($"/proc/{process}/stat").Contains(") Z ", StringComparison.Ordinal)
        && Directory.EnumerateDirectories($"/proc/{process}/task").Count() == 1;

    [LibraryImport("libc")]
    private static partial int kill(int process, int signal);
}
