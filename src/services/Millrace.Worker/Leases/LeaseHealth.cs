using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Leases;

/// <summary>Tracks whether this worker is receiving tickets and making progress on them. Thread-safe.</summary>
public sealed class LeaseHealth(KernelPool pool, ITicketQueue queue, IOptions<LeaseOptions> options, TimeProvider time)
{
    private readonly Lock _lock = new();
    private int _inFlight;
    private long _lastProgressAt = time.GetTimestamp();
    private string? _broken = "The worker has not started consuming the queue yet.";
    private bool _stopping;

    /// <summary>The reason why the worker is not ready, or null if it is ready.</summary>
    public string? NotReadyReason
    {
        get
        {
            lock (_lock)
            {
                if (_stopping) return "The worker is shutting down.";
                if (_broken is not null) return _broken;
                var stalled = _inFlight == 0 ? TimeSpan.Zero : time.GetElapsedTime(_lastProgressAt);
                if (stalled > options.Value.StallTimeout)
                    return $"The worker has unfinished work but has made no progress for {stalled.TotalSeconds:0} s.";
            }
            if (pool.ProcessIds.Count == 0) return "No kernel is running.";
            var cells = queue.Health;
            return cells.Count > 0 && cells.All(cell => !cell.IsHealthy)
                ? $"No queue cell is available: {cells[0].Reason}"
                : null;
        }
    }

    /// <summary>The number of leases currently held.</summary>
    internal int InFlight
    {
        get
        {
            lock (_lock) return _inFlight;
        }
    }

    internal void MarkStreamHealthy()
    {
        lock (_lock) _broken = null;
    }

    internal void MarkStreamFailed(string reason)
    {
        lock (_lock) _broken = reason;
    }

    internal void MarkStopping()
    {
        lock (_lock) _stopping = true;
    }

    internal void OnLeaseStarted()
    {
        lock (_lock)
        {
            if (_inFlight++ == 0) _lastProgressAt = time.GetTimestamp();
        }
    }

    /// <summary>Records progress within a lease, such as a finished transform of a job.</summary>
    internal void RecordProgress()
    {
        lock (_lock) _lastProgressAt = time.GetTimestamp();
    }

    internal void OnLeaseEnded()
    {
        lock (_lock)
        {
            _inFlight--;
            _lastProgressAt = time.GetTimestamp();
        }
    }
}
