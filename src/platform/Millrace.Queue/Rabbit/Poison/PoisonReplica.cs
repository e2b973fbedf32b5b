using Millrace.Core.Poison;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// This process's in-memory replica of the poison ledger. Local events take effect as soon as they are added, even
/// before they are stored. After a reconnect, the previous state stays in effect until the stream has been read again
/// completely. Thread-safe.
/// </summary>
internal sealed class PoisonReplica(PoisonRules rules)
{
    /// <summary>Maximum number of local events waiting to be stored in the stream.</summary>
    public const int PendingMax = 10_000;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<Guid, PendingEvent> _pending = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PoisonState _stored = new(rules);
    private volatile PoisonState _known = new(rules);
    private bool _isCaughtUp;
    private int _reading;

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
    public Task<PoisonState> AddAsync(PoisonEvent happened)
    {
        if (PoisonEventSerializer.Read(PoisonEventSerializer.Write(happened)) is { Event: null } unread)
            throw new ArgumentException(unread.Reason, nameof(happened));
        lock (_lock)
        {
            if (_stored.HasApplied(happened.EventId)) return Task.FromResult(_stored);
            if (_pending.TryGetValue(happened.EventId, out var pending)) return pending.Stored.Task;
            _known = _known.Apply(happened);
            if (_pending.Count >= PendingMax)
            {
                throw new IOException(
                    $"{PendingMax} events are already waiting to be written to the poison ledger (decoder crash log).");
            }
            pending = new PendingEvent(happened, new(TaskCreationOptions.RunContinuationsAsynchronously));
            _pending.Add(happened.EventId, pending);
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
            return happened => Read(reading, happened);
        }
    }

    /// <summary>
    /// Records that the stream has been read to its end, and discards events that are no longer in the stream.
    /// </summary>
    public void MarkCaughtUp()
    {
        lock (_lock)
        {
            _isCaughtUp = true;
            _known = _pending.Values.Aggregate(_stored, (state, pending) => state.Apply(pending.Event));
        }
    }

    private void Read(int reading, PoisonEvent happened)
    {
        lock (_lock)
        {
            if (reading != _reading) return;
            _stored = _stored.Apply(happened);
            _pending.Remove(happened.EventId, out var pending);
            // Local events were applied before they appeared in the stream. Once none are pending, use the state built
            // in stream order, so that all processes agree.
            _known = _isCaughtUp && _pending.Count == 0 ? _stored : _known.Apply(happened);
            pending?.Stored.SetResult(_stored);
        }
    }
}

/// <summary>A local event that has not been read back from the stream yet.</summary>
internal sealed record PendingEvent(PoisonEvent Event, TaskCompletionSource<PoisonState> Stored);
