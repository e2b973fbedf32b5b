using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Tickets;
using Millrace.Worker.Edges;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Scheduling;

/// <summary>Tests how kernel slots are acquired and released, without starting kernels.</summary>
public sealed class KernelSlotsTests : IDisposable
{
    private const int Kernels = 2;
    private const int Full = Kernels + 1;

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly FakeTimeProvider _time = new();
    private readonly KernelSlots _slots;

    public KernelSlotsTests() => _slots = CreateSlots(Kernels);

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task AcquireMemorySlot_WhenAllAreInUse_WaitsForRelease()
    {
        var held = Enumerable.Range(0, Full).Select(_ => CreateSlot()).ToList();
        foreach (var place in held) await place.AcquireMemorySlotAsync();
        using var next = CreateSlot();
        var waiting = next.AcquireMemorySlotAsync();
        Assert.False(waiting.IsCompleted);

        held[0].Dispose();

        await waiting.WaitAsync(Doubles.WaitTimeout, Cancel);
        held.ForEach(place => place.Dispose());
    }

    [Fact]
    public async Task Quarantine_ReleasesRegularSlotAndAddsLeaseCredit()
    {
        var suspect = CreateSlot();
        await suspect.AcquireMemorySlotAsync();
        Assert.Equal(Full, _slots.Credit.Tickets);

        var isIn = await suspect.TryEnterQuarantineAsync();

        Assert.True(isIn);
        Assert.Equal((Full + 1, 1), (_slots.Credit.Tickets, _slots.QuarantineInUse));
        for (var other = 0; other < Full; other++)
            await CreateSlot().AcquireMemorySlotAsync().WaitAsync(Doubles.WaitTimeout, Cancel);
        suspect.Dispose();
        Assert.Equal((Full, 0), (_slots.Credit.Tickets, _slots.QuarantineInUse));
    }

    [Fact]
    public async Task Quarantine_WhenQueueIsFull_IsRejected()
    {
        using var first = CreateSlot();
        await first.TryEnterQuarantineAsync();
        using var second = CreateSlot();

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

        new KernelSlot(_slots, Lane.Bulk, _time, Cancel, lent: lent).Dispose();
        Assert.False(next.IsCompleted);
        using var suspect = new KernelSlot(_slots, Lane.Bulk, _time, Cancel, lent: lent);
        await suspect.TryEnterQuarantineAsync();

        (await next.WaitAsync(Doubles.WaitTimeout, Cancel)).Dispose();
    }

    [Fact]
    public async Task AcquireKernelSlot_TimesOutExcludingFetchTime()
    {
        var most = TimeSpan.FromSeconds(2);
        for (var kernel = 0; kernel < Kernels; kernel++)
            await CreateSlot().AcquireKernelSlotAsync(isBrief: false, isBegun: false);
        using var place = new KernelSlot(_slots, Lane.Interactive, _time, Cancel, most);
        await place.AcquireMemorySlotAsync();
        _time.Advance(10 * most);
        var waiting = place.AcquireKernelSlotAsync(isBrief: false, isBegun: false);
        _time.Advance(most - TimeSpan.FromMilliseconds(1));
        Assert.False(waiting.IsCompleted);

        _time.Advance(TimeSpan.FromMilliseconds(1));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Doubles.WaitTimeout, Cancel));
    }

    [Theory]
    [InlineData(100, 20, 140, 151)]
    [InlineData(100, 100, 109, 111)]
    [InlineData(100, 5_000, 101, 101)]
    [InlineData(3, 1, 4, 4)]
    public void Credit_AtSteadyRate_CoversTheFetchTime(int kernels, double conversionMs, int least, int most)
    {
        var slots = CreateSlots(kernels);

        for (var conversion = 0; conversion < 5_000; conversion++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(conversionMs / kernels));
            using var slot = new KernelSlot(slots, Lane.Interactive, _time, Cancel);
            slot.ReleaseSlots();
        }

        Assert.InRange(slots.Credit.Tickets, least, most);
        Assert.Equal(2 * (kernels + 1), slots.Credit.Peak);
        _time.Advance(TimeSpan.FromSeconds(1));
        slots.Refresh();
        Assert.Equal(kernels + 1, slots.Credit.Tickets);
    }

    private KernelSlots CreateSlots(int kernels) => new(
        Options.Create(new KernelPoolOptions { Kernels = kernels, QuarantineQueueMax = 0 }),
        new EdgePaces(),
        new WorkerMetrics(_services.GetRequiredService<IMeterFactory>()),
        _time,
        NullLogger<KernelSlots>.Instance);

    private KernelSlot CreateSlot() => new(_slots, Lane.Interactive, _time, Cancel);
}
