using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Availability;
using Millrace.Core.Tickets;
using Millrace.Worker.Edges;
using Millrace.Worker.Leases;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Tests.Leases;

/// <summary>Tests how kernel slots are acquired and released, without starting kernels.</summary>
public sealed class KernelSlotsTests : IDisposable
{
    private const int Kernels = 2;
    private const int Full = Kernels + 1;

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly FakeTimeProvider _time = new();
    private readonly KernelSlots _places;

    public KernelSlotsTests() => _places = new KernelSlots(
        Options.Create(new KernelPoolOptions { Kernels = Kernels, QuarantineQueueMax = 0 }),
        new EdgePaces(),
        new LeaseMetrics(_services.GetRequiredService<IMeterFactory>(), new ResponseCounters(_time)),
        NullLogger<KernelSlots>.Instance);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task AcquireMemorySlot_WhenAllAreInUse_WaitsForRelease()
    {
        var held = Enumerable.Range(0, Full).Select(_ => NewPlace()).ToList();
        foreach (var place in held) await place.AcquireMemorySlotAsync();
        using var next = NewPlace();
        var waiting = next.AcquireMemorySlotAsync();
        Assert.False(waiting.IsCompleted);

        held[0].Dispose();

        await waiting.WaitAsync(Doubles.Patience, Cancel);
        held.ForEach(place => place.Dispose());
    }

    [Fact]
    public async Task Quarantine_ReleasesRegularSlotAndAddsLeaseCredit()
    {
        var suspect = NewPlace();
        await suspect.AcquireMemorySlotAsync();
        Assert.Equal(Full, _places.Credit.Tickets);

        var isIn = await suspect.TryEnterQuarantineAsync();

        Assert.True(isIn);
        Assert.Equal((Full + 1, 1), (_places.Credit.Tickets, _places.Quarantine.InUse));
        for (var other = 0; other < Full; other++)
            await NewPlace().AcquireMemorySlotAsync().WaitAsync(Doubles.Patience, Cancel);
        suspect.Dispose();
        Assert.Equal((Full, 0), (_places.Credit.Tickets, _places.Quarantine.InUse));
    }

    [Fact]
    public async Task Quarantine_WhenQueueIsFull_IsRejected()
    {
        using var first = NewPlace();
        await first.TryEnterQuarantineAsync();
        using var second = NewPlace();

        Assert.False(await second.TryEnterQuarantineAsync());
        first.LeaveQuarantine();

        Assert.True(await second.TryEnterQuarantineAsync());
    }

    [Fact]
    public async Task BorrowedSlot_IsReleasedByQuarantineButNotByDispose()
    {
        var limiter = new LaneLimiter(1);
        var lent = await limiter.EnterAsync(Lane.Bulk, Cancel);
        var next = limiter.EnterAsync(Lane.Bulk, Cancel);

        new KernelSlot(_places, Lane.Bulk, Cancel, lent: lent).Dispose();
        Assert.False(next.IsCompleted);
        using var suspect = new KernelSlot(_places, Lane.Bulk, Cancel, lent: lent);
        await suspect.TryEnterQuarantineAsync();

        (await next.WaitAsync(Doubles.Patience, Cancel)).Dispose();
    }

    [Fact]
    public async Task AcquireKernelSlot_TimesOutExcludingPausedTime()
    {
        var most = TimeSpan.FromSeconds(2);
        for (var kernel = 0; kernel < Kernels; kernel++)
            await NewPlace().AcquireKernelSlotAsync(isBrief: false, isBegun: false);
        using var place = new KernelSlot(
            _places, Lane.Interactive, Cancel, new KernelWaitLimit(most, _time, Cancel));
        place.Pause();
        _time.Advance(10 * most);
        place.Resume();
        var waiting = place.AcquireKernelSlotAsync(isBrief: false, isBegun: false);
        _time.Advance(most - TimeSpan.FromMilliseconds(1));
        Assert.False(waiting.IsCompleted);

        _time.Advance(TimeSpan.FromMilliseconds(1));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Doubles.Patience, Cancel));
    }

    private KernelSlot NewPlace() => new(_places, Lane.Interactive, Cancel);
}
