using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Membership;
using Millrace.Core.Objects;

namespace Millrace.Queue.Rabbit.Members;

/// <summary>
/// Compares this process with the announcements of the region's processes. It tells a <see cref="StoreIdentity"/>
/// without a record which ID the edges use. An unknown store is no mismatch. Thread-safe.
/// </summary>
public sealed partial class RegionMembership
{
    /// <summary>How long a process that has reached the broker waits for the others before it takes jobs.</summary>
    internal static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    private const string OtherStore =
        "This process does not use the region's object store, so it takes no jobs or webhooks.";

    private readonly Lock _lock = new();
    private readonly StoreIdentity _store;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly MemberTable _table;
    private Member _self;
    private long? _connectedAt;
    private long? _announcedAt;
    private long? _heardSelfAt;
    private bool _hasComparedCells;
    private bool _isConfirmed;
    private volatile bool _hasBelonged;
    private string? _loggedMismatch;
    private volatile string? _storeSettings;
    private volatile string? _cellsMismatch;
    private volatile WorkerStores _workerStores;

    /// <param name="self">This process, without its number of cells and the ID of its store.</param>
    public RegionMembership(
        Member self, StoreIdentity store, IOptions<RabbitQueueOptions> options, IMeterFactory meters, TimeProvider time,
        ILogger<RegionMembership> logger)
    {
        _self = self with { Cells = options.Value.Cells };
        _store = store;
        _time = time;
        _logger = logger;
        _table = new MemberTable(time);
        var meter = meters.Create("Millrace.Queue");
        meter.CreateObservableGauge(
            "millrace.store.mismatch", () => Measure(_store.IsOwn || _store.IsForeign, StoreMismatch), "{state}",
            "1 while this process's object store is emptied or is not the region's. Absent until both are known.");
        meter.CreateObservableGauge(
            "millrace.queue.cells.mismatch", () => Measure(_hasComparedCells, _cellsMismatch), "{state}",
            "1 while another process of the region has a different number of queue cells.");
    }

    /// <summary>Null unless this process's store is not the region's. Names the settings that differ.</summary>
    public string? StoreMismatch => _store.IsForeign ? $"{OtherStore} {_storeSettings}".TrimEnd() : null;

    /// <summary>How the workers' stores compare with this process's.</summary>
    public WorkerStores WorkerStores => _workerStores;

    /// <summary>The process whose number of cells differs from this one's, or null.</summary>
    public string? CellsMismatch => _cellsMismatch;

    /// <summary>Whether this process has had the region's store at any time since the others could answer.</summary>
    public bool HasBelonged => _hasBelonged;

    /// <summary>Whether a record that this process cannot find is also missing in the region's store.</summary>
    public bool IsStoreConfirmed
    {
        get
        {
            lock (_lock) return !_store.IsForeign && (_isConfirmed || CouldBeAnswered);
        }
    }

    /// <summary>Whether this process may consume and enqueue the tickets of jobs and webhooks.</summary>
    internal bool TakesJobs
    {
        get
        {
            lock (_lock) return HasStore && !_store.IsForeign && (_isConfirmed || HasWaitedForAnswers);
        }
    }

    internal Guid Instance => _self.Instance;

    /// <summary>The time between two announcements.</summary>
    internal TimeSpan Interval
    {
        get
        {
            lock (_lock) return _table.Interval;
        }
    }

    private bool HasStore => _store.Found != StoreIdentity.None;

    private bool HasWaitedForAnswers => _connectedAt is { } at && _time.GetElapsedTime(at) >= AnswerTimeout;

    // A broker alarm blocks announcements, so silence counts only after this process has received its own.
    private bool CouldBeAnswered => _heardSelfAt is { } at && _time.GetElapsedTime(at) >= AnswerTimeout;

    /// <summary>Records that the broker is reachable, and makes an announcement due.</summary>
    internal void MarkConnected()
    {
        lock (_lock)
        {
            _connectedAt ??= _time.GetTimestamp();
            _announcedAt = null;
        }
    }

    /// <summary>Returns the announcement to send now, or null if none is due.</summary>
    internal Member? TakeAnnouncement()
    {
        lock (_lock)
        {
            RefreshStore();
            if (_announcedAt is { } at && _time.GetElapsedTime(at) < _table.Interval) return null;
            _announcedAt = _time.GetTimestamp();
            return _self;
        }
    }

    /// <summary>Processes an announcement, which may be this process's own.</summary>
    internal void Receive(Member member)
    {
        lock (_lock)
        {
            RefreshStore();
            var isOwn = member.Instance == _self.Instance;
            if (isOwn && member.Store == _self.Store) _heardSelfAt ??= _time.GetTimestamp();
            var isNew = _table.Add(member) && !isOwn;
            if (isNew && (member.Role == Member.Edge || _self.Role == Member.Edge)) _announcedAt = null;

            // Inheriting the time lets a store keep its seniority while its processes restart one by one.
            if (member.Store == _self.Store && member.StoreUsedSince < _self.StoreUsedSince)
                _self = _self with { StoreUsedSince = member.StoreUsedSince };
            var others = _table.Members.Where(other => other.Instance != _self.Instance).ToList();
            CompareStore(others);
            CompareCells(others);
            _workerStores = MemberComparison.CompareWorkers(_self, others);
        }
    }

    private void RefreshStore()
    {
        if (SelectAnnouncedStore() is not { } id) return;
        if (_store.IsRecorded != _self.IsStoreRecorded) _announcedAt = null;
        _self = _self with { IsStoreRecorded = _store.IsRecorded };
        if (id == _self.Store) return;
        _self = _self with { Store = id, StoreUsedSince = _time.GetUtcNow() };
        _announcedAt = null;
        _heardSelfAt = null;
    }

    // Other processes follow an edge, so it announces the region's ID even if its store has lost that.
    private string? SelectAnnouncedStore() => _store switch
    {
        { IsRecorded: true } => _store.Expected,
        { Found: StoreIdentity.Missing, IsForeign: true } when _self.Role != Member.Edge => StoreIdentity.Missing,
        { Found: StoreIdentity.Missing or StoreIdentity.None } => null,
        _ => _store.Found,
    };

    // The expected ID remains while no edge is running.
    private void CompareStore(List<Member> others)
    {
        if (MemberComparison.FindReferenceEdge([_self, .. others]) is { Store: { } id } edge)
        {
            _store.Follow(id);
            _storeSettings =
                MemberComparison.DescribeStoreSettings(_self, MemberComparison.FindReferenceEdge(others) ?? edge);
            _isConfirmed = _store.IsOwn && others.Exists(other => other.Store == _self.Store);
            if (_store.IsOwn && CouldBeAnswered) _hasBelonged = true;
        }
        var mismatch = StoreMismatch;
        if (mismatch == _loggedMismatch) return;
        _loggedMismatch = mismatch;
        if (mismatch is null) LogSameStore();
        else LogOtherStore(mismatch);
    }

    private void CompareCells(List<Member> others)
    {
        var mismatch = MemberComparison.DescribeCellsMismatch(_self, others);
        if (mismatch is not null && _cellsMismatch is null) LogOtherCells(mismatch);
        _cellsMismatch = mismatch;
        _hasComparedCells = true;
    }

    private static IEnumerable<Measurement<int>> Measure(bool isKnown, string? mismatch)
    {
        if (isKnown) yield return new(mismatch is null ? 0 : 1);
    }

    [LoggerMessage(4140, LogLevel.Error, "{Reason}")]
    private partial void LogOtherStore(string reason);

    [LoggerMessage(4141, LogLevel.Information, "This process now uses the region's object store")]
    private partial void LogSameStore();

    [LoggerMessage(4142, LogLevel.Warning, "{Reason}")]
    private partial void LogOtherCells(string reason);
}
