using CsCheck;
using Millrace.Core.Tickets;
using Millrace.Worker.Scheduling;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Scheduling;

public sealed class LaneLimiterTests
{
    [Fact]
    public void TryEnter_RespectsReservedSlotAndLimit()
    {
        var limiter = new LaneLimiter(2);
        using var heavy = limiter.TryEnter(Lane.Heavy);

        Assert.NotNull(heavy);
        Assert.Null(limiter.TryEnter(Lane.Heavy));
        using var interactive = limiter.TryEnter(Lane.Interactive);
        Assert.NotNull(interactive);
        Assert.Null(limiter.TryEnter(Lane.Interactive));
    }

    [Fact]
    public async Task Enter_InOneLane_IsFirstComeFirstServed()
    {
        var gate = new LaneLimiter(1);
        var held = await gate.EnterAsync(Lane.Interactive, Cancel);
        var second = gate.EnterAsync(Lane.Interactive, Cancel);
        var third = gate.EnterAsync(Lane.Interactive, Cancel);

        held.Dispose();
        (await second).Dispose();

        (await third).Dispose();
    }

    [Fact]
    public async Task Enter_ForStartedWork_HasPriorityInItsLane()
    {
        var gate = new LaneLimiter(2);
        var held = await gate.EnterAsync(Lane.Bulk, Cancel);
        var waiting = gate.EnterAsync(Lane.Bulk, Cancel);
        var begun = gate.EnterAsync(Lane.Bulk, Cancel, isBegun: true);

        held.Dispose();

        Assert.Same(begun, await Task.WhenAny(begun, waiting));
        (await begun).Dispose();
        (await waiting).Dispose();
    }

    [Fact]
    public async Task Enter_WithSlowWorkWaiting_KeepsOneSlotFree()
    {
        var gate = new LaneLimiter(3);
        var slow = Enumerable.Range(0, 5).Select(_ => gate.EnterAsync(Lane.Heavy, Cancel)).ToList();

        using var quick = await gate.EnterAsync(Lane.Interactive, Cancel);

        Assert.Equal(2, slow.Count(entering => entering.IsCompleted));
    }

    [Fact]
    public async Task Enter_WithBriefWorkInSlowLane_MayUseEverySlot()
    {
        var gate = new LaneLimiter(2);
        var slow = Enumerable.Range(0, 2).Select(_ => gate.EnterAsync(Lane.Heavy, Cancel)).ToList();

        using var brief = await gate.EnterAsync(Lane.Bulk, Cancel, isBrief: true);
        var quick = gate.EnterAsync(Lane.Interactive, Cancel);

        Assert.True(slow[0].IsCompleted);
        Assert.False(quick.IsCompleted);
        brief.Dispose();
        (await quick).Dispose();

        // The brief work did not count as slow, so the second slow request did not take its slot.
        using var next = await gate.EnterAsync(Lane.Interactive, Cancel).WaitAsync(Doubles.WaitTimeout, Cancel);
        Assert.False(slow[1].IsCompleted);
    }

    [Fact]
    public async Task Enter_WhenCanceled_LeavesQueue()
    {
        var gate = new LaneLimiter(1);
        var held = await gate.EnterAsync(Lane.Interactive, Cancel);
        using var hangUp = new CancellationTokenSource();
        var cancelled = gate.EnterAsync(Lane.Interactive, hangUp.Token);
        var next = gate.EnterAsync(Lane.Interactive, Cancel);

        await hangUp.CancelAsync();
        held.Dispose();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        (await next).Dispose();
    }

    [Fact]
    public async Task Slot_WhenDisposedTwice_IsReleasedOnce()
    {
        var gate = new LaneLimiter(1);
        var first = await gate.EnterAsync(Lane.Interactive, Cancel);
        first.Dispose();
        first.Dispose();

        using var second = await gate.EnterAsync(Lane.Interactive, Cancel);
        var third = gate.EnterAsync(Lane.Interactive, Cancel);

        Assert.False(third.IsCompleted);
    }

    [Fact]
    public async Task Enter_InAnyHistory_StaysWithinLimitAndServesAll()
    {
        var lanes = Gen.Select(Gen.Int[1, 5], Gen.Int[0, 2].Array[0, 60]);
        await lanes.SampleAsync(async drawn =>
        {
            var (places, comers) = drawn;
            var gate = new LaneLimiter(places);
            var (held, heldMost) = (0, 0);
            var work = comers.Select(lane => Task.Run(async () =>
            {
                using var place = await gate.EnterAsync((Lane)lane, Cancel);
                var now = Interlocked.Increment(ref held);
                heldMost = Math.Max(heldMost, now);
                await Task.Yield();
                Interlocked.Decrement(ref held);
            }));

            await Task.WhenAll(work).WaitAsync(Doubles.WaitTimeout, Cancel);

            Assert.InRange(heldMost, Math.Min(1, comers.Length), places);
        });
    }
}
