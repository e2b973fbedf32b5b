using Microsoft.Extensions.Options;
using Millrace.Core.Identity;

namespace Millrace.Identity.Following;

/// <summary>Holds this process's replicated tenant and key data and tracks the age of that data. Thread-safe.</summary>
public sealed class IdentityCache(IOptions<IdentityOptions> options, TimeProvider time) : ITenantDirectory
{
    private readonly FreshnessRules _rules = new(options.Value.AlarmAge, options.Value.MaxStaleness);
    private readonly Lock _lock = new();
    private readonly long _createdAt = time.GetTimestamp();
    private volatile IdentityTable? _table;
    private long _lastContactAt;
    private TimeSpan? _initialAge;
    private long _head;

    /// <summary>The current table, or null until one is loaded. Each snapshot replaces the instance.</summary>
    public IdentityTable? Table => _table;

    /// <summary>The latest revision reported by the management service.</summary>
    public long Head => Volatile.Read(ref _head);

    /// <summary>The last reported number of live edges in the region, including this one. At least 1.</summary>
    public int LiveEdges => _table?.RegionView.LiveEdges ?? 1;

    /// <summary>The age at which the data is no longer used and requests are rejected, or null for no limit.</summary>
    public TimeSpan? MaxStaleness => _rules.AgeMax;

    /// <summary>
    /// The time since the last contact with the management service, or null until a table is loaded. Measured with the
    /// monotonic clock, except for the time before the process started.
    /// </summary>
    public TimeSpan? Age
    {
        get
        {
            if (_table is null) return null;
            lock (_lock) return _initialAge + time.GetElapsedTime(_lastContactAt);
        }
    }

    /// <summary>The same as <see cref="Age"/>, but the time since startup until a table is loaded.</summary>
    internal TimeSpan TimeWithoutContact => Age ?? time.GetElapsedTime(_createdAt);

    public TimeSpan? TimeSinceSync => _table is { } table && table.AppliedRevision >= Head ? Age : null;

    public IdentityFreshness Freshness => _rules.Classify(Age);

    /// <summary>The table, or null if none is loaded or the data is older than <see cref="MaxStaleness"/>.</summary>
    public IdentityTable? UsableTable => _rules.AgeMax is null || Freshness >= IdentityFreshness.Late ? _table : null;

    public TenantExtras? GetExtras(string tenant) => _table?.GetExtras(tenant);

    public IEnumerable<string> ListBudgeted() => _table?.ListBudgeted() ?? [];

    /// <summary>Replaces the current table.</summary>
    internal void ReplaceTable(IdentityTable table, TimeSpan age)
    {
        lock (_lock) (_lastContactAt, _initialAge) = (time.GetTimestamp(), age);
        _table = table;
    }

    /// <summary>Records a successful contact with the management service.</summary>
    internal void RecordContact()
    {
        lock (_lock) (_lastContactAt, _initialAge) = (time.GetTimestamp(), TimeSpan.Zero);
    }

    /// <summary>Records a successful contact and the latest revision from the page.</summary>
    internal void RecordContact(IdentityPage page)
    {
        Volatile.Write(ref _head, page.Head);
        RecordContact();
    }
}
