using Microsoft.Extensions.Time.Testing;
using Millrace.Queue.Rabbit.Leases;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class PrefetchWindowTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly PrefetchWindow _window;

    public PrefetchWindowTests()
    {
        _window = new PrefetchWindow(4, _time);
        for (var tag = 1UL; tag <= 4; tag++)
        {
            _window.RecordDelivery();
            _window.TryDefer(tag);
        }
    }

    [Fact]
    public void TryTakeDue_WithSize_TakesOldestUntilWindowHasThatSize()
    {
        Assert.Empty(TakeDue(0));
        Assert.True(_window.IsFull);
        Assert.Equal([1, 2], TakeDue(2));
        Assert.Empty(TakeDue(2));
        Assert.Equal([3, 4], TakeDue(int.MaxValue));
    }

    [Fact]
    public void TryTakeDue_AfterLongestDeferral_TakesAll()
    {
        _time.Advance(PrefetchWindow.DeferralMax);

        Assert.Equal([1, 2, 3, 4], TakeDue(0));
    }

    [Theory]
    [InlineData(10, 0, 0, 0, 0, 10, 9)]
    [InlineData(10, 6, 2, 1, 1, 2, 2)]
    [InlineData(10, 9, 9, 0, 50, 1, 0)]
    [InlineData(3, 9, 9, 0, 5, 1, 0)]
    [InlineData(10, 10, 0, 5, 0, 0, 0)]
    public void GetFreeSlots_WithAnyLoad_ReservesOneSlotForInteractiveWork(
        int credit, int held, int slowHeld, int fastBuffered, int slowBuffered, int fast, int slow)
    {
        var load = new WorkerLoad(credit, held, slowHeld, fastBuffered, slowBuffered);

        Assert.Equal((fast, slow), (load.GetFreeSlots(isSlow: false), load.GetFreeSlots(isSlow: true)));
    }

    private List<int> TakeDue(int size)
    {
        var tags = new List<int>();
        while (_window.TryTakeDue(size, out var tag)) tags.Add((int)tag);
        return tags;
    }
}
