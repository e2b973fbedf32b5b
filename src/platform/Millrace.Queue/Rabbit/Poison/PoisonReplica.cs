using Millrace.Core.Poison;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// This member's copy of the poison log. Its own events count from the moment they are added, stored or not, and what
/// it has read counts until the log has been read whole again. Safe for any number of threads.
/// </summary>
internal sealed class PoisonReplica(PoisonRules rules)
{
    /// <summary>Own events that may wait for the log.</summary>
    public const int PendingMax = 10_000;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<Guid, PendingEvent> _pending = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PoisonState _stored = new(rules);
    private volatile PoisonState _known = new(rules);
    private bool _isCaughtUp;
    private int _reading;

    /// <summary>What images are judged by.</summary>
    public PoisonState Known => _known;

    /// <summary>Counts an event of this member, and keeps it until it is read from the log.</summary>
    /// <returns>The first state of the log that has it.</returns>
    /// <exception cref="IOException">Too many wait; it counts here until the log is back.</exception>
    /// <exception cref="ArgumentException">It could never be read back, and would hold up all behind it.</exception>
    public Task<PoisonState> AddAsync(PoisonEvent happened)
    {
        if (PoisonText.Read(PoisonText.Write(happened)) is { Event: null } unread)
            throw new ArgumentException(unread.Reason, nameof(happened));
        lock (_lock)
        {
            if (_stored.HasApplied(happened.EventId)) return Task.FromResult(_stored);
            if (_pending.TryGetValue(happened.EventId, out var pending)) return pending.Stored.Task;
            _known = _known.Apply(happened);
            if (_pending.Count >= PendingMax)
                throw new IOException($"{PendingMax} events wait for the poison log already.");
            pending = new PendingEvent(happened, new(TaskCreationOptions.RunContinuationsAsynchronously));
            _pending.Add(happened.EventId, pending);
            _added.TrySetResult();
            return pending.Stored.Task;
        }
    }

    /// <summary>What has yet to be stored, oldest first, and a task that ends when there is more.</summary>
    public (IReadOnlyList<PendingEvent> Events, Task More) Pending()
    {
        lock (_lock)
        {
            if (_added.Task.IsCompleted) _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return ([.. _pending.Values], _added.Task);
        }
    }

    /// <summary>Begins to read the log from its start; what earlier readers still deliver is ignored.</summary>
    /// <returns>Takes the log's events in order.</returns>
    public Action<PoisonEvent> BeginReading()
    {
        lock (_lock)
        {
            (_stored, _isCaughtUp) = (new PoisonState(rules), false);
            var reading = ++_reading;
            return happened => Read(reading, happened);
        }
    }

    /// <summary>The log has been read to its end: what it no longer has is forgotten.</summary>
    public void CaughtUp()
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
            // Own events were applied early. The log's order replaces that, so that all members agree.
            _known = _isCaughtUp && _pending.Count == 0 ? _stored : _known.Apply(happened);
            pending?.Stored.SetResult(_stored);
        }
    }
}

/// <summary>An event of this member that has not been read back from the log.</summary>
internal sealed record PendingEvent(PoisonEvent Event, TaskCompletionSource<PoisonState> Stored);
