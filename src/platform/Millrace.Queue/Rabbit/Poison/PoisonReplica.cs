using Millrace.Core.Poison;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// This process's in-memory replica of the poison ledger. Local events take effect as soon as they are added, even
/// before they are stored. After a reconnect, the previous state stays in effect until the stream has been read again
/// completely. Recent events that the stream no longer contains are then published again. Thread-safe.
/// </summary>
internal sealed class PoisonReplica(PoisonRules rules)
{
    /// <summary>Maximum number of local events waiting to be stored in the stream.</summary>
    public const int PendingMax = 10_000;

    /// <summary>Maximum number of events retained for restoring the stream. The oldest are evicted first.</summary>
    public const int HistoryMax = 10_000;

    private readonly Lock _lock = new();
    private OrderedDictionary<Guid, PendingEvent> _pending = [];
    private Queue<PoisonEvent> _history = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PoisonState _stored = new(rules);
    private volatile PoisonState _known = new(rules);
    private bool _isCaughtUp;
    private int _reading;

    /// <summary>Raised after <see cref="Known"/> has changed, while the replica is locked.</summary>
    public event Action? Changed;

    /// <summary>The current crash records, including local events that have not been stored yet.</summary>
    public PoisonState Known => _known;

    /// <summary>Applies a local event and keeps it pending until it is read back from the stream.</summary>
    /// <returns>The state of the stream immediately after the event was stored.</returns>
    /// <exception cref="IOException">
    /// Too many events are pending. The event applies only locally, until the stream is available again.
    /// </exception>
    /// <exception cref="ArgumentException">
    /// The event is invalid. It could never be read back and would block all later events.
    /// </exception>
    public Task<PoisonState> AddAsync(PoisonEvent poisonEvent)
    {
        if (PoisonEventSerializer.Read(PoisonEventSerializer.Write(poisonEvent)).Error is { } reason)
            throw new ArgumentException(reason, nameof(poisonEvent));
        lock (_lock)
        {
            if (_stored.HasApplied(poisonEvent.EventId)) return Task.FromResult(_stored);
            if (_pending.TryGetValue(poisonEvent.EventId, out var pending)) return pending.Stored.Task;
            SetKnown(_known.Apply(poisonEvent));
            if (_pending.Count >= PendingMax)
            {
                throw new IOException(
                    $"{PendingMax} events are already waiting to be written to the poison ledger.");
            }
            pending = new PendingEvent(poisonEvent, new(TaskCreationOptions.RunContinuationsAsynchronously));
            _pending.Add(poisonEvent.EventId, pending);
            _added.TrySetResult();
            return pending.Stored.Task;
        }
    }

    /// <summary>
    /// Returns the pending events, oldest first, and a task that completes when another event is added.
    /// </summary>
    public (IReadOnlyList<PendingEvent> Events, Task More) GetPending()
    {
        lock (_lock)
        {
            if (_added.Task.IsCompleted) _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return ([.. _pending.Values], _added.Task);
        }
    }

    /// <summary>
    /// Starts reading the stream from the beginning. Events from earlier readers are ignored from now on.
    /// </summary>
    /// <returns>A callback that must be called with each event of the stream, in order.</returns>
    public Action<PoisonEvent> BeginReading()
    {
        lock (_lock)
        {
            (_stored, _isCaughtUp) = (new PoisonState(rules), false);
            var reading = ++_reading;
            return poisonEvent => Read(reading, poisonEvent);
        }
    }

    /// <summary>
    /// Records that the stream has been read to its end. Unexpired events that the stream has lost become pending
    /// again, in their original order and ahead of the local events.
    /// </summary>
    /// <returns>The number of lost events.</returns>
    public int MarkCaughtUp(DateTimeOffset now)
    {
        lock (_lock)
        {
            var lost = FindLostEvents(now - rules.EventLifetime);
            _history = new(_history.Where(poisonEvent => _stored.HasApplied(poisonEvent.EventId)));
            var pending = new OrderedDictionary<Guid, PendingEvent>();
            foreach (var each in lost)
                pending[each.EventId] = new(each, new(TaskCreationOptions.RunContinuationsAsynchronously));
            foreach (var (id, local) in _pending) pending[id] = local;
            (_pending, _isCaughtUp) = (pending, true);
            SetKnown(_pending.Values.Aggregate(_stored, (state, next) => state.Apply(next.Event)));
            return lost.Count;
        }
    }

    // An event that precedes a stored release is omitted. Appending it after the release would quarantine the image
    // again.
    private List<PoisonEvent> FindLostEvents(DateTimeOffset expiredAt)
    {
        var (lost, released) = (new List<PoisonEvent>(), new HashSet<Fingerprint>());
        foreach (var poisonEvent in _history.Reverse())
        {
            var isStored = _stored.HasApplied(poisonEvent.EventId);
            if (isStored && poisonEvent is PoisonEvent.Released) released.Add(poisonEvent.Subject);
            if (!isStored && poisonEvent.Time > expiredAt && !released.Contains(poisonEvent.Subject))
                lost.Add(poisonEvent);
        }
        lost.Reverse();
        return lost;
    }

    // The exchange is a full fence, so a new handler sees the state or is called.
    private void SetKnown(PoisonState state)
    {
        Interlocked.Exchange(ref _known, state);
        Changed?.Invoke();
    }

    private void Read(int reading, PoisonEvent poisonEvent)
    {
        lock (_lock)
        {
            if (reading != _reading) return;
            _stored = _stored.Apply(poisonEvent);
            _pending.Remove(poisonEvent.EventId, out var pending);
            if (pending is not null || !_known.HasApplied(poisonEvent.EventId)) _history.Enqueue(poisonEvent);
            if (_history.Count > HistoryMax) _history.Dequeue();
            // Local events were applied before they appeared in the stream. Once none are pending, use the state built
            // in stream order, so that all processes agree.
            SetKnown(_isCaughtUp && _pending.Count == 0 ? _stored : _known.Apply(poisonEvent));
            pending?.Stored.SetResult(_stored);
        }
    }
}

/// <summary>A local event that has not been read back from the stream yet.</summary>
internal sealed record PendingEvent(PoisonEvent Event, TaskCompletionSource<PoisonState> Stored);
