using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Edge.Http.Health;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Dispatch;

/// <summary>Tracks the workers that are connected to this edge and their relative speed. Thread-safe.</summary>
internal sealed class Fleet(TimeProvider time) : IWorkerBuilds
{
    // A worker connects when it receives its first ticket from this edge, so the first worker is rarely the only one.
    private static readonly TimeSpan DiscoveryTime = TimeSpan.FromSeconds(2);

    private readonly long _start = time.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, Membership> _members = [];
    private readonly WorkerSpeedTable _pace = new();
    private volatile IReadOnlyList<string> _builds = [];
    private int _kernels;
    private TimeSpan _firstJoinAt;
    private TimeSpan? _lostAt;

    /// <summary>Raised after a worker has opened a session.</summary>
    public event EventHandler<WorkerIdentity>? Joined;

    /// <summary>The distinct kernel builds of the connected workers.</summary>
    public IReadOnlyList<string> Builds => _builds;

    /// <summary>The number of connected workers.</summary>
    public int Count
    {
        get
        {
            lock (_lock) return _members.Count;
        }
    }

    /// <summary>The total number of kernels that the connected workers have announced.</summary>
    public int Kernels
    {
        get
        {
            lock (_lock) return _kernels;
        }
    }

    /// <summary>
    /// The value of <see cref="Kernels"/>, or null if no worker is connected or the first one has only just connected.
    /// </summary>
    public int? SettledKernels
    {
        get
        {
            lock (_lock) return _members.Count == 0 || Now() - _firstJoinAt < DiscoveryTime ? null : _kernels;
        }
    }

    /// <summary>Adds a worker that has opened a session.</summary>
    /// <param name="replaced">Called when a new session from the same worker instance replaces this one.</param>
    public Membership Join(WorkerIdentity worker, Action replaced)
    {
        var joined = new Membership(worker, replaced);
        Membership? before;
        lock (_lock)
        {
            if (_members.Count == 0) _firstJoinAt = Now();
            before = _members.GetValueOrDefault(worker.Instance);
            _members[worker.Instance] = joined;
            _pace.Join(worker.Instance);
            UpdateTotals();
        }
        before?.Replaced();
        Joined?.Invoke(this, worker);
        return joined;
    }

    /// <summary>Removes a worker whose session has ended.</summary>
    /// <returns>False if a newer session has replaced this one, so that the worker is still connected.</returns>
    public bool Leave(Membership member)
    {
        lock (_lock)
        {
            if (_members.GetValueOrDefault(member.Worker.Instance) != member) return false;
            _members.Remove(member.Worker.Instance);
            _pace.Leave(member.Worker.Instance);
            UpdateTotals();
            return true;
        }
    }

    /// <summary>Returns the worker with the given instance ID, or null if it is not connected.</summary>
    public WorkerIdentity? Find(Guid instance)
    {
        lock (_lock) return _members.GetValueOrDefault(instance)?.Worker;
    }

    /// <summary>Records the duration of a worker's successful conversion.</summary>
    public void RecordConversion(Guid instance, ImageFormat result, TimeSpan converted, long pixels)
    {
        lock (_lock) _pace.RecordConversion(instance, result, converted, pixels);
    }

    /// <summary>Records that a worker's session ended unexpectedly.</summary>
    public void RecordLoss()
    {
        lock (_lock) _lostAt = Now();
    }

    /// <summary>Returns whether a worker was lost within the given period.</summary>
    public bool LostWorkerWithin(TimeSpan span)
    {
        lock (_lock) return Now() - _lostAt <= span;
    }

    /// <summary>Returns the speed ratio to report to a worker, or null if it is not known yet.</summary>
    public double? GetReportedRatio(Guid instance)
    {
        lock (_lock) return _pace.GetReportedRatio(instance, Now());
    }

    /// <summary>Returns a snapshot of all connected workers.</summary>
    public IReadOnlyList<FleetMember> List()
    {
        lock (_lock)
        {
            return [.. _members.Values.Select(member => new FleetMember(member.Worker,
                _pace.GetRatio(member.Worker.Instance, Now()), _pace.IsThrottled(member.Worker.Instance, Now())))];
        }
    }

    private void UpdateTotals()
    {
        _builds = [.. _members.Values.Select(member => member.Worker.Build).Distinct()];
        _kernels = (int)Math.Min(int.MaxValue, _members.Values.Sum(member => (long)member.Worker.Kernels));
    }

    private TimeSpan Now() => time.GetElapsedTime(_start);
}

/// <summary>The registration of one worker session in the fleet.</summary>
/// <param name="replaced">Called when a newer session replaces this one.</param>
internal sealed class Membership(WorkerIdentity worker, Action replaced)
{
    public WorkerIdentity Worker { get; } = worker;

    /// <summary>Notifies the session that a newer session has replaced it.</summary>
    public void Replaced() => replaced();
}

/// <summary>A snapshot of a connected worker.</summary>
/// <param name="Pace">
/// The worker's time per megapixel as a multiple of the fleet median, or null if it is not known yet.
/// </param>
/// <param name="IsThrottled">Whether this edge reports the worker as slow, so that it leases fewer tickets.</param>
internal sealed record FleetMember(WorkerIdentity Worker, double? Pace, bool IsThrottled);
