using System.Collections.Concurrent;

namespace Millrace.Core.Identity;

/// <summary>
/// The in-memory table of replicated plans, tenants and keys. Key lookups are lock-free, do not allocate, and can run
/// concurrently with updates. If two entries have the same name, the higher revision wins, so pages can be reordered,
/// duplicated or split.
/// </summary>
public sealed class IdentityTable
{
    private readonly ConcurrentDictionary<KeyHash, KeyRow> _keys = new();
    private readonly ConcurrentDictionary<string, TenantRow> _tenants = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, PlanRow> _plans = new(StringComparer.Ordinal);
    private readonly HostNames _hosts = new();
    private readonly Lock _lock = new();
    private long _entries;
    private ulong _sum;
    private long _reaches;
    private string? _history;
    private long _newest;
    private int _gone;

    /// <summary>The revision up to which the table contains all changes.</summary>
    public long Reaches => Volatile.Read(ref _reaches);

    /// <summary>The position from which to request further changes.</summary>
    public FeedPosition Position
    {
        get
        {
            lock (_lock) return new FeedPosition(_reaches, _history);
        }
    }

    /// <summary>
    /// The highest revision received. The management service's database must have reached this revision.
    /// </summary>
    public long Newest
    {
        get
        {
            lock (_lock) return Math.Max(_newest, _reaches);
        }
    }

    /// <summary>
    /// The number of tombstones, about 200 bytes each. A tombstone prevents an older update from restoring a removed
    /// entry. A table loaded from a snapshot starts with none.
    /// </summary>
    public int Gone => Volatile.Read(ref _gone);

    /// <summary>The number of entries, excluding tombstones.</summary>
    public long Count => Volatile.Read(ref _entries);

    /// <summary>
    /// The digest of the table. Null while the table contains entries newer than <see cref="Reaches"/>, because the
    /// table then matches no single revision of the database.
    /// </summary>
    public IdentityDigest? Digest
    {
        get
        {
            lock (_lock) return _newest > _reaches ? null : new IdentityDigest(_reaches, _entries, _sum);
        }
    }

    /// <summary>Looks up a key and returns its status and owner.</summary>
    /// <param name="now">The current time, used to check expiration.</param>
    public KeyFinding Find(in KeyHash hash, DateTimeOffset now)
    {
        if (!_keys.TryGetValue(hash, out var key)) return default;
        if (key.IsRemoved || key.EndsAt <= now.UtcTicks) return new(KeyStanding.Void, default);
        return Judge(key.Tenant, key.Id, key.Scopes);
    }

    /// <summary>Looks up a tenant by ID for a request without an API key. Grants only the convert scope.</summary>
    public KeyFinding FindTenant(string tenant) =>
        _tenants.TryGetValue(tenant, out var row) ? Judge(row, null, KeyScopes.Convert) : default;

    /// <summary>Looks up a tenant by one of its host names. Grants only the convert scope.</summary>
    /// <param name="host">The lowercase host name, without a port.</param>
    public KeyFinding FindHost(string host) =>
        _hosts.Find(host) is { } row ? Judge(row, null, KeyScopes.Convert) : default;

    /// <summary>
    /// Returns a tenant's optional settings, or null if the tenant has none, is deleted or is unknown.
    /// </summary>
    public TenantExtras? ExtrasOf(string tenant) =>
        _tenants.TryGetValue(tenant, out var row)
        && row.Now is { IsRemoved: false, State: not TenantState.Deleted } now
            ? now.Extras
            : null;

    /// <summary>Applies a page of changes and advances the table's position.</summary>
    public void Apply(IdentityPage page)
    {
        lock (_lock)
        {
            Apply(page.Entries, page.Reaches);
            _history = page.History ?? _history;
        }
    }

    /// <summary>Applies entries and advances the table's revision.</summary>
    /// <param name="entries">The entries, in any order.</param>
    /// <param name="reaches">The revision up to which the table is then complete, or 0 if this is not known.</param>
    public void Apply(IReadOnlyList<IdentityEntry> entries, long reaches)
    {
        lock (_lock)
        {
            foreach (var entry in entries) Take(entry);
            Volatile.Write(ref _reaches, Math.Max(_reaches, reaches));
        }
    }

    /// <summary>
    /// Applies the entries returned by a key lookup. An entry is skipped if it is absent from the table although the
    /// table has passed its revision, because the entry must have been removed in the meantime.
    /// </summary>
    public void Learn(IReadOnlyList<IdentityEntry> entries)
    {
        lock (_lock)
        {
            foreach (var entry in entries)
            {
                if (entry.Revision > _reaches || Held(entry).Revision > 0) Take(entry);
            }
        }
    }

    /// <summary>
    /// Enumerates all entries except tombstones, in no particular order. Concurrent updates may or may not be included.
    /// </summary>
    public IEnumerable<IdentityEntry> Entries()
    {
        foreach (var (_, row) in _plans)
        {
            if (row.Now is { IsRemoved: false } plan) yield return plan;
        }
        foreach (var (_, row) in _tenants)
        {
            if (row.Now is { IsRemoved: false } tenant) yield return tenant.ToEntry(row.Name);
        }
        foreach (var (hash, row) in _keys)
        {
            if (!row.IsRemoved) yield return row.ToEntry(hash);
        }
    }

    private static KeyFinding Judge(TenantRow row, string? key, KeyScopes scopes)
    {
        // A key can arrive before its tenant, and a tenant before its plan.
        if (row.Now is not { } tenant || tenant.Limits is not { } limits) return default;
        if (tenant.IsRemoved || tenant.State == TenantState.Deleted) return new(KeyStanding.Void, default);
        var standing = tenant.State == TenantState.Active ? KeyStanding.Live : KeyStanding.Suspended;
        return new(standing, new Caller(row.Name, key, scopes, limits, tenant.Extras));
    }

    private void Take(IdentityEntry entry)
    {
        var before = Held(entry);
        if (entry.Revision <= before.Revision) return;
        if (before.Revision > 0 && !before.IsRemoved) Add(entry, before.Revision, -1);
        if (!entry.IsRemoved) Add(entry, entry.Revision, 1);
        Put(entry);
        _newest = Math.Max(_newest, entry.Revision);
        _gone += (entry.IsRemoved ? 1 : 0) - (before.IsRemoved ? 1 : 0);
    }

    // Returns revision 0 if the table does not contain the entry.
    private (long Revision, bool IsRemoved) Held(IdentityEntry entry) => entry switch
    {
        PlanEntry plan => _plans.TryGetValue(plan.Plan, out var row) && row.Now is { } now
            ? (now.Revision, now.IsRemoved)
            : default,
        TenantEntry tenant => _tenants.TryGetValue(tenant.Tenant, out var row) && row.Now is { } now
            ? (now.Revision, now.IsRemoved)
            : default,
        KeyEntry key => _keys.TryGetValue(key.Hash, out var row) ? (row.Revision, row.IsRemoved) : default,
        _ => throw new ArgumentOutOfRangeException(nameof(entry), entry, "Unknown entry type."),
    };

    private void Add(IdentityEntry entry, long revision, int sign)
    {
        var part = IdentityDigest.Of(entry with { Revision = revision });
        Volatile.Write(ref _entries, _entries + sign);
        _sum = sign > 0 ? _sum + part : _sum - part;
    }

    private void Put(IdentityEntry entry)
    {
        switch (entry)
        {
            case PlanEntry plan:
                PlanOf(plan.Plan).Now = plan;
                break;
            case TenantEntry tenant:
                var row = TenantOf(tenant.Tenant);
                var before = row.Now;
                row.Now = new TenantContent(tenant, PlanOf(tenant.Plan));
                _hosts.Move(row, before);
                break;
            case KeyEntry key:
                _keys[key.Hash] = new KeyRow(key, TenantOf(key.Tenant));
                break;
        }
    }

    private PlanRow PlanOf(string plan) => _plans.GetOrAdd(plan, static name => new PlanRow(name));

    private TenantRow TenantOf(string tenant) => _tenants.GetOrAdd(tenant, static name => new TenantRow(name));
}
