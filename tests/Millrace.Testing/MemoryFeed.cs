using System.Runtime.CompilerServices;
using Millrace.Core.Identity;

namespace Millrace.Testing;

/// <summary>
/// An in-memory identity feed that stands in for management. It counts calls and can simulate outages and interrupted
/// snapshots.
/// </summary>
internal sealed class MemoryFeed : IIdentityFeed
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, IdentityEntry> _entries = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _revision;
    private int _snapshots;
    private int _finds;
    private int _changes;
    private int _waiting;

    /// <summary>Whether all calls fail as if management were unreachable.</summary>
    public bool IsDown { get; set; }

    /// <summary>If set, every call throws this exception, which simulates a bug in the feed.</summary>
    public Exception? Bug { get; set; }

    /// <summary>If set, a snapshot fails after this many pages.</summary>
    public int? BreaksAfter { get; set; }

    /// <summary>Called with the zero-based page number after each snapshot page is read.</summary>
    public Action<int>? AfterPage { get; set; }

    /// <summary>Maximum number of entries per page.</summary>
    public int PageEntries { get; set; } = 1_000;

    /// <summary>Whether the feed delivers changes. If false, readers find new keys only through lookups.</summary>
    public bool DeliversChanges { get; set; } = true;

    /// <summary>A reader whose revision is below this value must read a new snapshot.</summary>
    public long ForgottenBelow { get; set; }

    /// <summary>If set, each key lookup waits for this task.</summary>
    public Task? FindGate { get; set; }

    public int LiveEdges { get; set; } = 1;

    /// <summary>The regions that every page reports. The reader is assigned to the first region.</summary>
    public IReadOnlyList<RegionInfo>? Regions { get; set; }

    /// <summary>IDs of readers that announced their shutdown while no long poll was in flight.</summary>
    public IReadOnlyList<string> Left { get; private set; } = [];

    public int Snapshots => Volatile.Read(ref _snapshots);

    public int Finds => Volatile.Read(ref _finds);

    public int ChangeCalls => Volatile.Read(ref _changes);

    public long Revision => Volatile.Read(ref _revision);

    /// <summary>Stores each entry with the next revision.</summary>
    public void Put(params IEnumerable<IdentityEntry> entries)
    {
        lock (_lock)
        {
            foreach (var entry in entries) _entries[GetKey(entry)] = entry with { Revision = ++_revision };
            _changed.TrySetResult();
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Replaces an entry without a new revision, which simulates corruption.</summary>
    public void Corrupt(IdentityEntry entry)
    {
        lock (_lock) _entries[GetKey(entry)] = entry with { Revision = 1 };
    }

    /// <summary>The history marker that every page reports, or null for none.</summary>
    public string? History { get; set; }

    /// <summary>Resets the feed to an empty state, as if management had lost its database.</summary>
    public void LoseAllData()
    {
        lock (_lock) (_revision, _) = (0, _entries.Remove(""));
        _entries.Clear();
    }

    public async IAsyncEnumerable<IdentityPage> ReadSnapshotAsync(
        IdentityReader reader, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ThrowIfDown();
        Interlocked.Increment(ref _snapshots);
        var (entries, _) = Live();
        var pages = entries.Chunk(PageEntries).DefaultIfEmpty([]).ToList();
        foreach (var (index, page) in pages.Index())
        {
            if (index == BreaksAfter) throw new IdentityFeedException("The snapshot was interrupted.");
            var isLast = index == pages.Count - 1;
            // As in management, each page reports the head revision at the time the page is read.
            yield return CreatePage(page, isLast ? Revision : page[^1].Revision, Revision) with { IsLast = isLast };
            AfterPage?.Invoke(index);
            await Task.Yield();
        }
    }

    public async ValueTask<IdentityPage> GetChangesAsync(
        IdentityReader reader, FeedPosition after, TimeSpan wait, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _changes);
        ThrowIfDown();
        if (reader.IsLeaving && Volatile.Read(ref _waiting) == 0) Left = [.. Left, reader.Id];
        Task changed;
        lock (_lock) changed = _changed.Task;
        var page = Since(after);
        if (page.Entries.Count > 0 || page.NeedsSnapshot || wait == TimeSpan.Zero) return page;
        try
        {
            Interlocked.Increment(ref _waiting);
            await changed.WaitAsync(wait, TimeProvider.System, cancellationToken);
        }
        catch (TimeoutException)
        {
            // No change arrived before the timeout.
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
        ThrowIfDown();
        return Since(after);
    }

    public async ValueTask<IReadOnlyList<IdentityEntry>> FindKeyAsync(
        IdentityReader reader, KeyHash hash, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _finds);
        if (FindGate is { } gate) await gate.WaitAsync(cancellationToken);
        ThrowIfDown();
        lock (_lock)
        {
            if (_entries.GetValueOrDefault("key/" + hash) is not KeyEntry { IsRemoved: false } key) return [];
            var tenant = (TenantEntry)_entries["tenant/" + key.Tenant];
            return [key, tenant, _entries["plan/" + tenant.Plan]];
        }
    }

    public ValueTask<IdentityDigest> GetDigestAsync(IdentityReader reader, CancellationToken cancellationToken)
    {
        ThrowIfDown();
        var (entries, head) = Live();
        var sum = entries.Aggregate(0UL, (sum, entry) => sum + IdentityDigest.ComputeHash(entry));
        return new(new IdentityDigest(head, entries.Length, sum));
    }

    private (IdentityEntry[] Entries, long Head) Live()
    {
        lock (_lock)
        {
            return ([.. _entries.Values.Where(entry => !entry.IsRemoved).OrderBy(entry => entry.Revision)], _revision);
        }
    }

    private IdentityPage Since(FeedPosition position)
    {
        lock (_lock)
        {
            var after = position.Revision;
            if (position.History is { } history && history != History)
                return CreatePage([], _revision, _revision) with { NeedsSnapshot = true };
            if (after < ForgottenBelow || after > _revision)
                return CreatePage([], Math.Min(after, _revision), _revision) with { NeedsSnapshot = true };
            if (!DeliversChanges) return CreatePage([], after, _revision);
            IdentityEntry[] entries = [.. _entries.Values.Where(entry => entry.Revision > after)
                .OrderBy(entry => entry.Revision)];
            var page = entries.Length > PageEntries ? entries[..PageEntries] : entries;
            return CreatePage(page, page.Length < entries.Length ? page[^1].Revision : _revision, _revision);
        }
    }

    private IdentityPage CreatePage(IReadOnlyList<IdentityEntry> entries, long reaches, long head) => new()
    {
        Entries = entries,
        Reaches = reaches,
        Head = head,
        At = TimeProvider.System.GetUtcNow(),
        LiveEdges = LiveEdges,
        Regions = Regions,
        ReaderRegion = Regions is [var first, ..] ? first.Name : null,
        History = History,
    };

    private void ThrowIfDown()
    {
        if (Bug is { } bug) throw bug;
        if (IsDown) throw new IdentityFeedException("The feed is unavailable.");
    }

    private static string GetKey(IdentityEntry entry) => entry switch
    {
        PlanEntry plan => "plan/" + plan.Plan,
        TenantEntry tenant => "tenant/" + tenant.Tenant,
        KeyEntry key => "key/" + key.Hash,
        _ => throw new ArgumentOutOfRangeException(nameof(entry)),
    };
}
