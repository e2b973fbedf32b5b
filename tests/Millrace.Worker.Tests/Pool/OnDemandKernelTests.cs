using System.Diagnostics;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Pool;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Pool;

/// <summary>Tests, on real kernels, a pool whose size is not set.</summary>
[Trait("Suite", "engines")]
public sealed class OnDemandKernelTests
{
    private const int IdleKernels = 2;
    private static readonly TimeSpan ShortPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly byte[] Good = TestFiles.Photo("p16-fossa.jpg");

    private static KernelPoolOptions OnDemand => RunningWorker.Faulty with { Kernels = null, Processors = 3 };

    [Fact]
    public async Task SequentialImages_UseOneKernelAndSpare_WhileFullCapacityIsAnnounced()
    {
        // No kernel is retired, so any growth of the pool remains visible.
        await using var worker = await RunningWorker.StartAsync(OnDemand with { IdlePeriod = TimeSpan.MaxValue });
        await Wait.UntilAsync(() => worker.Pool.ProcessIds.Count == IdleKernels);
        var started = worker.Pool.ProcessIds.ToHashSet();

        for (var image = 0; image < 5; image++) Assert.Null((await worker.ConvertAsync(worker.Ticket(Good))).Failure);

        Assert.Equal(IdleKernels, worker.Pool.PlannedKernels);
        Assert.Equal(started, worker.Pool.ProcessIds.ToHashSet());
        Assert.Equal((4, 5), (worker.Pool.Concurrency, worker.Queue.Credit?.Tickets));
    }

    [Fact]
    public async Task Burst_SucceedsAndGrowsPoolToMaximumWithSpare()
    {
        await using var running = await RunningPool.StartAsync(OnDemand);

        await ConvertBurstAsync(running);

        await Wait.UntilAsync(() => running.Pool.ProcessIds.Count == running.Pool.Concurrency + 1);
    }

    [Fact]
    public async Task IdleKernels_AreRetiredAndStartedAgain()
    {
        await using var running = await RunningPool.StartAsync(OnDemand with { IdlePeriod = ShortPeriod });

        for (var round = 0; round < 2; round++)
        {
            await Wait.UntilAsync(() => GrowsAsync(running), "a burst grows the pool to its maximum");
            var grown = running.Pool.ProcessIds;

            await Wait.UntilAsync(() => grown.Count(IsRunning) <= IdleKernels);
            await Wait.UntilAsync(() => running.Pool.ProcessIds.Count == IdleKernels);
        }
    }

    [Fact]
    public async Task ConfiguredKernels_StartAtOnceAndAreNotRetired()
    {
        await using var running = await RunningPool.StartAsync(OnDemand with { Kernels = 3, IdlePeriod = ShortPeriod });
        var started = running.Pool.ProcessIds.ToHashSet();

        await Task.Delay(5 * ShortPeriod, TimeProvider.System, TestContext.Current.CancellationToken);

        Assert.Equal(4, started.Count);
        Assert.Equal(started, running.Pool.ProcessIds.ToHashSet());
    }

    [Fact]
    public async Task Kernel_ThatKeepsMemoryOfLargeImage_IsReplacedWhenPoolIsIdle()
    {
        await using var running = await RunningPool.StartAsync(OnDemand with { Kernels = 1, IdlePeriod = ShortPeriod });
        var started = running.Pool.ProcessIds;

        var large = await running.ConvertAsync(Good, "width=4000&height=3000&fit=fill&enlarge=true&format=jpeg");

        Assert.Null(large.Failure);
        await Wait.UntilAsync(() => running.Pool.ProcessIds.Except(started).Count() == 1);
        Assert.Equal(IdleKernels, running.Pool.ProcessIds.Count);
    }

    [Fact]
    public async Task KilledKernels_AreReplacedWithoutWaitingForAnImage()
    {
        await using var running = await RunningPool.StartAsync(OnDemand);
        await Wait.UntilAsync(() => running.Pool.ProcessIds.Count == IdleKernels);
        var killed = running.Pool.ProcessIds;

        foreach (var id in killed)
        {
            using var kernel = Process.GetProcessById(id);
            kernel.Kill();
        }

        await Wait.UntilAsync(() => running.Pool.ProcessIds.Except(killed).Count() == IdleKernels);
        Assert.Null((await running.ConvertAsync(Good)).Failure);
    }

    [Fact]
    public async Task PoisonImage_CrashesTwoKernels_AndNextQuarantineKernelIsRetired()
    {
        await using var worker = await RunningWorker.StartAsync(OnDemand with { IdlePeriod = 5 * ShortPeriod });

        var outcome = await worker.ConvertAsync(worker.Ticket(BadImage.Faulty("crash")));

        Assert.Equal((ConversionFailure.KernelCrashed, 2), (outcome.Failure, worker.Ledger.Strikes.Count));
        await Wait.UntilAsync(() => worker.Pool.RunningKernels == IdleKernels + 1);
        await Wait.UntilAsync(() => worker.Pool.RunningKernels == IdleKernels);
    }

    private static bool IsRunning(int id) => Directory.Exists($"/proc/{id}");

    private static async Task<bool> GrowsAsync(RunningPool running)
    {
        await ConvertBurstAsync(running);
        return running.Pool.ProcessIds.Count > running.Pool.Concurrency;
    }

    private static async Task ConvertBurstAsync(RunningPool running) => Assert.All(
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => running.ConvertAsync(Good))),
        outcome => Assert.Null(outcome.Failure));
}
