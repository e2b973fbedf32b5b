using Microsoft.Extensions.Options;
using Millrace.Core.Identity;

namespace Millrace.Identity.Following;

/// <summary>
/// Queries the management service for a key that is not in the local table and may be too new to have been replicated.
/// Any unknown key could be new, so lookups are rate-limited, and concurrent requests with the same key share one
/// lookup.
/// </summary>
public sealed class KeyLookup
{
    private readonly IIdentityFeed _feed;
    private readonly IdentityReader _reader;
    private readonly IdentityCache _known;
    private readonly IdentityMetrics _metrics;
    private readonly IdentityOptions _options;
    private readonly TimeProvider _time;
    private readonly HashedRateLimiter _budget;
    private readonly UnknownKeyCache _unknown;
    private readonly Lock _lock = new();
    private readonly Dictionary<KeyHash, Task> _pending = [];
    private readonly long _start;

    internal KeyLookup(
        IIdentityFeed feed, IdentityReader reader, IdentityCache known, IdentityMetrics metrics,
        IOptions<IdentityOptions> options, TimeProvider time)
    {
        (_feed, _reader, _known, _metrics, _time) = (feed, reader, known, metrics, time);
        _options = options.Value;
        _start = time.GetTimestamp();
        _budget = new HashedRateLimiter(1, _options.AsksPerSecond, _options.AsksAtOnce, seed: 0);
        _unknown = new UnknownKeyCache(_options.UnknownMax, _options.UnknownKeep);
    }

    /// <summary>
    /// Looks up a key and adds the result to the table, unless the lookup is skipped. Completes within
    /// <see cref="IdentityOptions.AskTimeout"/> and does not throw if the lookup fails.
    /// </summary>
    /// <param name="hash">The hash of a key that is not in the table.</param>
    /// <param name="cancellationToken">Cancels this caller's wait. The lookup continues for other callers.</param>
    public Task LookUpAsync(KeyHash hash, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_pending.TryGetValue(hash, out var task)) return task.WaitAsync(cancellationToken);
            if (GetSkipReason(hash) is { } refusal)
            {
                _metrics.RecordKeyLookup(refusal);
                return Task.CompletedTask;
            }
            task = LookUpAsync(hash);
            if (!task.IsCompleted) _pending[hash] = task;
            return task.WaitAsync(cancellationToken);
        }
    }

    private string? GetSkipReason(KeyHash hash)
    {
        if (_unknown.Contains(hash, Now())) return "remembered";
        var isRoom = _pending.Count < _options.AsksAtOnce && _budget.Take(0, Now()) == TimeSpan.Zero;
        return isRoom ? null : "shed";
    }

    private async Task LookUpAsync(KeyHash hash)
    {
        using var timeout = new CancellationTokenSource(_options.AskTimeout, _time);
        var outcome = "failed";
        try
        {
            // WaitAsync enforces the timeout even if the feed ignores the cancellation token.
            var entries = await _feed.FindKeyAsync(_reader, hash, timeout.Token).AsTask().WaitAsync(timeout.Token);
            if (entries.Count > 0) _known.Table?.ApplyLookupResult(entries);
            outcome = entries.Count > 0 ? "found" : "unknown";
        }
        catch (Exception exception) when (exception is IdentityFeedException or OperationCanceledException)
        {
            // Treat a failed lookup as an unknown key. If the key exists, it arrives later as a change.
        }
        finally
        {
            lock (_lock)
            {
                if (outcome != "found") _unknown.Add(hash, Now());
                _pending.Remove(hash);
            }
            _metrics.RecordKeyLookup(outcome);
        }
    }

    private TimeSpan Now() => _time.GetElapsedTime(_start);
}

/// <summary>A bounded cache of unsuccessful key lookups that evicts the oldest entry first. Not thread-safe.</summary>
internal sealed class UnknownKeyCache(int keysMax, TimeSpan keep)
{
    private readonly Dictionary<KeyHash, TimeSpan> _at = [];
    private readonly Queue<(KeyHash Hash, TimeSpan At)> _order = new();

    public bool Contains(KeyHash hash, TimeSpan now) => _at.TryGetValue(hash, out var at) && now - at < keep;

    public void Add(KeyHash hash, TimeSpan now)
    {
        _at[hash] = now;
        _order.Enqueue((hash, now));
        while (_order.Count > keysMax || (_order.TryPeek(out var oldest) && now - oldest.At >= keep))
        {
            var (gone, at) = _order.Dequeue();
            // Keep the key if it was added again later and therefore has a newer entry in the queue.
            if (_at.TryGetValue(gone, out var last) && last == at) _at.Remove(gone);
        }
    }
}
