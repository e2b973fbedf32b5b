using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Poison;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Edges;
using Millrace.Worker.Kernels;
using Millrace.Worker.Poison;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Scheduling;

/// <summary>Tests what ends a conversion's wait for new strikes. The clock stands still, so polling cannot.</summary>
public sealed class ScheduledConversionTests : IDisposable
{
    private static readonly string Hash = new('a', 64);

    private static readonly PoisonSuspect Suspect = new(
        Fingerprint.ForImage(Hash, "build"), Fingerprint.ForRequest(Hash, "build", ""), "anna", IsFlagged: false);

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly IOptions<LeaseOptions> _options = Options.Create(new LeaseOptions());
    private readonly FakeTimeProvider _time = new();
    private readonly MemoryLedger _ledger = new();
    private readonly HangingKernel _kernel = new();
    private readonly PendingStrikes _pending;
    private int _strikes;

    public ScheduledConversionTests() =>
        _pending = new(_ledger, new Jitter(new Random(1)), _options, _time, NullLogger<PendingStrikes>.Instance);

    public void Dispose()
    {
        _pending.Dispose();
        _services.Dispose();
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(2, false)]
    public async Task Run_WhenAnotherConversionConfirms_IsRejectedAtOnce(int crashes, bool isStored)
    {
        var running = await StartAsync(crashes, Cancel);

        // After one crash, the image runs in isolation. After two concurrent crashes, it waits.
        Assert.Equal(crashes == 1, _kernel.HasStarted);

        var confirmation = CreateStrike(new(Round: 2, IsIsolated: true));
        if (isStored) await _ledger.AddStrikeAsync(confirmation, Cancel);
        else _pending.Add(confirmation);

        Assert.Equal(ConversionFailure.Quarantined, await running.WaitAsync(Doubles.WaitTimeout, Cancel));
    }

    [Fact]
    public async Task Run_WithoutConfirmation_IsRejectedAfterTimeout()
    {
        var running = await StartAsync(crashes: 2, Cancel);

        _time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(ConversionFailure.ImageHeld, await running.WaitAsync(Doubles.WaitTimeout, Cancel));
    }

    [Fact]
    public async Task Run_WhenCancelledDuringWait_Throws()
    {
        using var deadline = new CancellationTokenSource();
        var running = await StartAsync(crashes: 2, deadline.Token);

        await deadline.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(Doubles.WaitTimeout, Cancel));
    }

    private async Task<Task<ConversionFailure?>> StartAsync(int crashes, CancellationToken wait)
    {
        for (var crash = 0; crash < crashes; crash++)
            await _ledger.AddStrikeAsync(CreateStrike(new(Round: 1, IsIsolated: false)), Cancel);
        var running = RunAsync(wait);
        Assert.False(running.IsCompleted);
        return running;
    }

    private async Task<ConversionFailure?> RunAsync(CancellationToken wait)
    {
        var metrics = new WorkerMetrics(_services.GetRequiredService<IMeterFactory>());
        var poolOptions = Options.Create(new KernelPoolOptions());
        await using var pool = new KernelPool(poolOptions, new(), metrics, _time, NullLogger<KernelPool>.Instance);
        var detector = new PoisonDetector(
            _ledger, _pending, new LocalWorker(pool, _options, () => Guid.Empty), metrics, _options, _time,
            () => Guid.Empty, NullLogger<PoisonDetector>.Instance);
        var slots = new KernelSlots(poolOptions, new EdgePaces(), metrics, _time, NullLogger<KernelSlots>.Instance);
        using var slot = new KernelSlot(slots, Lane.Interactive, _time, wait);
        var request = new ConversionRequest(new byte[1], Transform.None);
        var work = new KernelWork(request, Suspect, () => Task.CompletedTask);

        using var result = await new ScheduledConversion(work, slot, _kernel, detector, metrics, _time, Cancel)
            .RunAsync();
        return result.Outcome?.Failure;
    }

    private Strike CreateStrike(StrikeAttempt attempt) => new(
        new Guid(++_strikes, 0, 0, new byte[8]), Suspect.Image, Suspect.Tenant, CrashCause.Signal, "other",
        TimeProvider.System.GetUtcNow(), null, WorkKind.None, attempt);

    private sealed class HangingKernel : IKernelProvider, IQuarantineKernel
    {
        private readonly TaskCompletionSource<KernelCallResult> _stopped = new();

        public bool HasStarted { get; private set; }

        public Task<KernelCallResult> ConvertOnceAsync(ConversionRequest request) =>
            throw new InvalidOperationException("An image with strikes must not reach a regular kernel.");

        public Task<IQuarantineKernel?> TakeQuarantineKernelAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IQuarantineKernel?>(this);

        public Task<KernelCallResult> ConvertAsync(ConversionRequest request)
        {
            HasStarted = true;
            return _stopped.Task;
        }

        public void Stop()
        {
            var death = new KernelTermination(KernelTerminationCause.Retired, new ChildExit(Posix.SignalKill, 0), "");
            _stopped.SetResult(new(null, death, Held: true));
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
