using Millrace.Core.Identity;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Ports;

/// <summary>
/// The simulated management service. It serves changes in pages by revision, prunes old changes, and counts the live
/// edges of each region.
/// </summary>
internal sealed class SimManagement
{
    private static readonly TimeSpan ReaderTimeout = TimeSpan.FromSeconds(12);

    private readonly Dictionary<string, IdentityEntry> _entries = [];
    private readonly Dictionary<IdentityReader, TimeSpan> _readers = [];
    private readonly PlantedBug _bug;
    private TaskCompletionSource _changed = new();
    private long _forgottenBelow;
    private IdentityDigest? _digest;

    public SimManagement(Timeline line, InvariantChecker checker, PlantedBug bug)
    {
        _bug = bug;
        Process = new SimProcess(line, "manage",
            TimeSpan.Zero)
        { OnUnexpectedException = fault => checker.ReportException("manage", fault) };
    }

    public SimProcess Process { get; }

    /// <summary>Whether the service is unavailable.</summary>
    public bool IsDown { get; set; }

    /// <summary>The maximum number of entries in a page.</summary>
    public int PageEntries { get; init; } = 3;

    public long Revision { get; private set; }

    /// <summary>All entries that are not removed.</summary>
    public IEnumerable<IdentityEntry> Live => _entries.Values.Where(entry => !entry.IsRemoved);

    public IdentityDigest Digest => _digest ??= new(
        Revision, Live.LongCount(), Live.Aggregate(0UL, (sum, entry) => sum + IdentityDigest.ComputeHash(entry)));

    /// <summary>Stores entries, each under a new revision.</summary>
    public void Put(params IEnumerable<IdentityEntry> entries)
    {
        foreach (var entry in entries)
        {
            _entries[GetName(entry)] = entry with { Revision = ++Revision };
            Process.Log($"revision {Revision}: {GetName(entry)}{(entry.IsRemoved ? " is removed" : "")}");
        }
        _digest = null;
        SynchronizationContext.SetSynchronizationContext(Process.Context);
        _changed.TrySetResult();
        _changed = new TaskCompletionSource();
    }

    /// <summary>Prunes the change history, so that lagging readers must load a snapshot.</summary>
    public void PruneHistory() => _forgottenBelow = Revision;

    /// <summary>Returns the current entry for a key, or null if the key is unknown.</summary>
    public KeyEntry? Key(KeyHash hash) => _entries.GetValueOrDefault("key/" + hash) as KeyEntry;

    public Task<IReadOnlyList<IdentityPage>> SnapshotAsync(IdentityReader reader)
    {
        RecordReader(reader);
        var entries = Live.OrderBy(entry => entry.Revision).ToArray();
        var pages = entries.Chunk(PageEntries).DefaultIfEmpty([]).ToArray();
        return Task.FromResult<IReadOnlyList<IdentityPage>>([.. pages.Select((page, number) =>
        {
            var isLast = number == pages.Length - 1;
            return CreatePage(reader, page, isLast ? Revision : page[^1].Revision) with { IsLast = isLast };
        })]);
    }

    public async Task<IdentityPage> ChangesAsync(IdentityReader reader, long after, TimeSpan wait)
    {
        RecordReader(reader);
        if (after >= _forgottenBelow && after >= Revision)
#pragma warning disable CA2027 // The timer is virtual, and ends with the simulation.
            await Task.WhenAny(_changed.Task, Task.Delay(wait, Process.Time));
#pragma warning restore CA2027
        RecordReader(reader);
        if (after < _forgottenBelow || after > Revision)
            return CreatePage(reader, [], Math.Min(after, Revision)) with { NeedsSnapshot = true };
        if (after == Revision) return CreatePage(reader, [], Revision);
        var entries = _entries.Values.Where(entry => entry.Revision > after).OrderBy(entry => entry.Revision).ToArray();
        if (entries.Length <= PageEntries) return CreatePage(reader, entries, Revision);
        var page = entries[..PageEntries];
        return CreatePage(reader, page, _bug == PlantedBug.PageCut ? Revision : page[^1].Revision);
    }

    public Task<IReadOnlyList<IdentityEntry>> FindKeyAsync(KeyHash hash)
    {
        ThrowIfDown();
        if (Key(hash) is not { } key || (key.IsRemoved && _bug != PlantedBug.KeyToldLate))
            return Task.FromResult<IReadOnlyList<IdentityEntry>>([]);
        if (_bug == PlantedBug.KeyToldLate) key = key with { IsRemoved = false, Revision = Revision };
        var tenant = (TenantEntry)_entries["tenant/" + key.Tenant];
        return Task.FromResult<IReadOnlyList<IdentityEntry>>([key, tenant, _entries["plan/" + tenant.Plan]]);
    }

    public Task<IdentityDigest> DigestAsync()
    {
        ThrowIfDown();
        return Task.FromResult(Digest);
    }

    private void RecordReader(IdentityReader reader)
    {
        ThrowIfDown();
        _readers[reader] = Process.Line.Now;
    }

    private void ThrowIfDown()
    {
        if (IsDown) throw new IOException("The management service is unavailable.");
    }

    private int CountLiveEdges(string? region) => Math.Max(1, _readers.Count(each =>
        Process.Line.Now - each.Value < ReaderTimeout
        && (each.Key.Region == region || _bug == PlantedBug.EdgesCountedGlobally)));

    private IdentityPage CreatePage(IdentityReader reader, IReadOnlyList<IdentityEntry> entries, long reaches) => new()
    {
        Entries = entries,
        Reaches = reaches,
        Head = Revision,
        At = Process.Time.GetUtcNow(),
        LiveEdges = CountLiveEdges(reader.Region),
    };

    private static string GetName(IdentityEntry entry) => entry switch
    {
        PlanEntry plan => "plan/" + plan.Plan,
        TenantEntry tenant => "tenant/" + tenant.Tenant,
        KeyEntry key => "key/" + key.Hash,
        _ => throw new ArgumentOutOfRangeException(nameof(entry)),
    };
}
