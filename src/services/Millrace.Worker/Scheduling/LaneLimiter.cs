using Millrace.Core.Tickets;

namespace Millrace.Worker.Scheduling;

/// <summary>
/// A concurrency limiter that grants slots in the order chosen by <see cref="LaneScheduler"/> and reserves one slot
/// that slow work cannot use. Waiters within a lane are served in FIFO order, except that started jobs go first. The
/// number of waiters needs no limit here, because each holds a lease and the lease credit is bounded. Thread-safe.
/// </summary>
internal sealed class LaneLimiter(int places)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Waiter>[] _waiting = [new(), new(), new()];
    private LaneScheduler _scheduler;
    private int _held;
    private int _slowHeld;

    /// <summary>Takes a slot if one is free and nobody is waiting. Otherwise, returns null.</summary>
    public LanePermit? TryEnter(Lane lane, bool isBrief = false)
    {
        var isSlow = lane.IsSlow() && !isBrief;
        lock (_lock)
        {
            if (_held >= places || !MayEnter(isSlow) || Array.Exists(_waiting, line => line.Count > 0)) return null;
            AdjustCounts(isSlow, 1);
        }
        return new LanePermit(this, isSlow);
    }

    /// <summary>Waits for a slot.</summary>
    /// <param name="lane">One of <see cref="Lanes.Images"/>.</param>
    /// <param name="isBrief">
    /// Whether the work is short enough to use the reserved slot even though its lane is slow.
    /// </param>
    /// <param name="isBegun">Whether the waiter goes to the front of its lane.</param>
    /// <returns>A permit that releases the slot when it is disposed.</returns>
    public async Task<LanePermit> EnterAsync(
        Lane lane, CancellationToken cancellationToken, bool isBrief = false, bool isBegun = false)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var waiter = new Waiter(lane.IsSlow() && !isBrief);
        var node = new LinkedListNode<Waiter>(waiter);
        Enqueue(node, lane, isBegun);
        await using var cancelled = cancellationToken.UnsafeRegister(
            static (state, token) =>
            {
                var (gate, waiting) = ((LaneLimiter, LinkedListNode<Waiter>))state!;
                gate.Withdraw(waiting, token);
            },
            (this, node));
        await waiter.Granted.Task;
        return new LanePermit(this, waiter.IsSlow);
    }

    internal void Release(bool wasSlow)
    {
        lock (_lock)
        {
            AdjustCounts(wasSlow, -1);
            Dispatch();
        }
    }

    private void Enqueue(LinkedListNode<Waiter> node, Lane lane, bool isBegun)
    {
        lock (_lock)
        {
            if (isBegun) _waiting[(int)lane].AddFirst(node);
            else _waiting[(int)lane].AddLast(node);
            Dispatch();
        }
    }

    private void Withdraw(LinkedListNode<Waiter> node, CancellationToken token)
    {
        lock (_lock)
        {
            // A node that is no longer in a list has already been granted a slot.
            if (node.List is not { } list) return;
            list.Remove(node);
            node.Value.Granted.TrySetCanceled(token);
        }
    }

    private void Dispatch()
    {
        Span<bool> waits = stackalloc bool[3];
        while (_held < places)
        {
            for (var lane = 0; lane < waits.Length; lane++)
                waits[lane] = _waiting[lane].First is { } head && MayEnter(head.Value.IsSlow);
            var (chosen, next) = _scheduler.Choose(waits, slowHeld: 0, places);
            if (chosen is not { } taken) return;
            _scheduler = next;
            var first = _waiting[(int)taken].First!;
            _waiting[(int)taken].Remove(first);
            AdjustCounts(first.Value.IsSlow, 1);
            first.Value.Granted.TrySetResult();
        }
    }

    private bool MayEnter(bool isSlow) => !isSlow || _slowHeld < LaneScheduler.GetSlowSlotLimit(places);

    private void AdjustCounts(bool isSlow, int change)
    {
        _held += change;
        if (isSlow) _slowHeld += change;
    }

    private sealed record Waiter(bool IsSlow)
    {
        public TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>A slot acquired from a <see cref="LaneLimiter"/>. Disposing the permit releases the slot.</summary>
internal sealed class LanePermit(LaneLimiter gate, bool isSlow) : IDisposable
{
    private int _isReleased;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 0) gate.Release(isSlow);
    }
}
