using System.Collections.Concurrent;

namespace Millrace.Drills.FullRate;

/// <summary>
/// Knows the versions of each tenant's original, and decides whether a response may show one. Version 0 is the first,
/// and every third version after it is a deletion. Methods return null for a correct response. Thread-safe.
/// </summary>
internal sealed class ImageJudge(TimeProvider time)
{
    public const string Stale = "stale image";
    public const string Foreign = "foreign image";

    /// <summary>The default of <c>Edge:Originals:RefreshInterval</c>.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<long, int> _owners = [];

    // For each version after the first, the timestamp of its acknowledgment.
    private readonly ConcurrentDictionary<int, long?[]> _changes = [];

    public static bool IsDeletion(int version) => version > 0 && version % 3 == 0;

    /// <summary>Returns the next version. Each tenant may have only one change in progress.</summary>
    public int BeginChange(int tenant) => (_changes[tenant] = [.. GetChanges(tenant), null]).Length;

    public void Acknowledge(int tenant) => _changes[tenant] = [.. GetChanges(tenant)[..^1], time.GetTimestamp()];

    public string? CheckImage(int tenant, ReadOnlySpan<byte> png, long sentAt)
    {
        var (version, checksums) = TenantImages.Identify(png);
        var (oldest, newest) = GetAllowed(tenant, sentAt);
        if (_owners.GetOrAdd(checksums, tenant) != tenant || version > newest) return Foreign;
        return version < oldest ? Stale : null;
    }

    public string? CheckAbsence(int tenant, long sentAt)
    {
        var (oldest, newest) = GetAllowed(tenant, sentAt);
        return Enumerable.Range(oldest, newest - oldest + 1).Any(IsDeletion) ? null : Stale;
    }

    private long?[] GetChanges(int tenant) => _changes.GetValueOrDefault(tenant, []);

    private (int Oldest, int Newest) GetAllowed(int tenant, long sentAt)
    {
        var changes = GetChanges(tenant);
        return changes.Length == 0 ? (0, 0) : (FindSettled(changes, sentAt), changes.Length);
    }

    private int FindSettled(long?[] changes, long sentAt) => 1 + Array.FindLastIndex(
        changes, at => at is not null && time.GetElapsedTime(at.Value, sentAt) > RefreshInterval);
}
