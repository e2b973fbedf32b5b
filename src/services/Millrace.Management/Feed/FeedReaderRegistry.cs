using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Management.Regions;
using Millrace.Management.Store;

namespace Millrace.Management.Feed;

/// <summary>
/// Tracks feed readers in the database, to count live edges across all management replicas. A reader's heartbeat is
/// written at most four times per <see cref="StoreOptions.ReaderLifetime"/>, so the database load does not grow with
/// the request rate.
/// </summary>
internal sealed class FeedReaderRegistry(IOptions<StoreOptions> options, TimeProvider time)
{
    private const int ReadersMax = 10_000;

    private readonly ConcurrentDictionary<string, DateTimeOffset> _lastHeartbeats = new();
    private readonly TimeSpan _lifetime = options.Value.ReaderLifetime;
    private readonly Lock _lock = new();
    private (DateTimeOffset At, List<EdgeCount> Counts) _counted = (DateTimeOffset.MinValue, []);

    /// <summary>Records a reader's heartbeat, or removes the reader if it is shutting down.</summary>
    /// <returns>
    /// The number of live edges in the reader's region, including the reader if it is an edge that is not shutting
    /// down. At least 1.
    /// </returns>
    public async Task<int> CountAsync(
        ManagementDb db, IdentityReader reader, RegionMap regions, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (reader.IsLeaving)
        {
            // Mark the heartbeat as recent, so that a request still in flight does not register the reader again.
            _lastHeartbeats[reader.Id] = now;
            await db.Readers.Where(row => row.Id == reader.Id).ExecuteDeleteAsync(cancellationToken);
            lock (_lock) _counted.At = DateTimeOffset.MinValue;
        }
        else if (IsDue(reader.Id, now))
        {
            await WriteHeartbeatAsync(db, reader, now, cancellationToken);
            lock (_lock) _counted.At = DateTimeOffset.MinValue;
        }
        return Math.Max(1, Sum(await ReadCountsAsync(db, now, cancellationToken), regions, reader.Region));
    }

    /// <summary>Returns the number of live edges in each region, including removed regions.</summary>
    public async Task<Dictionary<string, int>> CountByRegionAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var regions = await RegionMap.ReadAsync(db, cancellationToken);
        var counts = await ReadCountsAsync(db, time.GetUtcNow(), cancellationToken);
        return regions.Names.ToDictionary(
            name => name, name => regions.Assign(name) == name ? Sum(counts, regions, name) : 0);
    }

    /// <summary>Returns the number of live edges in one region, or of all edges if there are no regions.</summary>
    public async Task<int> CountInRegionAsync(ManagementDb db, string region, CancellationToken cancellationToken) =>
        Sum(await ReadCountsAsync(db, time.GetUtcNow(), cancellationToken),
            await RegionMap.ReadAsync(db, cancellationToken), region);

    /// <summary>Returns the IDs of the live edges in a reader's region.</summary>
    public async Task<List<string>> ListEdgesAsync(
        ManagementDb db, IdentityReader reader, CancellationToken cancellationToken)
    {
        var regions = await RegionMap.ReadAsync(db, cancellationToken);
        var edges = await GetLiveEdges(db, time.GetUtcNow()).AsNoTracking().ToListAsync(cancellationToken);
        var region = regions.Assign(reader.Region);
        return [.. edges.Where(edge => regions.Assign(edge.Region) == region).Select(edge => edge.Id)];
    }

    private IQueryable<ReaderRow> GetLiveEdges(ManagementDb db, DateTimeOffset now)
    {
        var since = now - _lifetime;
        return db.Readers.Where(row => row.Role != IdentityRole.Sender && row.SeenAt > since);
    }

    // Readers are assigned to regions when they are counted, so that a new region record takes effect immediately.
    private static int Sum(List<EdgeCount> counts, RegionMap regions, string? named)
    {
        var region = regions.Assign(named);
        return counts.Where(count => regions.Assign(count.Region) == region).Sum(count => count.Edges);
    }

    private async Task<List<EdgeCount>> ReadCountsAsync(
        ManagementDb db, DateTimeOffset now, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (now - _counted.At < _lifetime / 8 && now >= _counted.At) return _counted.Counts;
        }
        var counts = await GetLiveEdges(db, now)
            .GroupBy(row => row.Region).Select(group => new EdgeCount(group.Key, group.Count()))
            .ToListAsync(cancellationToken);
        lock (_lock) _counted = (now, counts);
        return counts;
    }

    private bool IsDue(string reader, DateTimeOffset now)
    {
        var before = now - (_lifetime / 4);
        if (_lastHeartbeats.TryGetValue(reader, out var last) && last > before && last <= now) return false;
        if (_lastHeartbeats.Count >= ReadersMax) _lastHeartbeats.Clear();
        _lastHeartbeats[reader] = now;
        return true;
    }

    private async Task WriteHeartbeatAsync(
        ManagementDb db, IdentityReader reader, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var gone = now - (_lifetime * 10);
        await db.Readers.Where(row => row.SeenAt < gone).ExecuteDeleteAsync(cancellationToken);
        // This upsert works in both SQLite and PostgreSQL, and is safe if two replicas run it concurrently.
        await db.Database.ExecuteSqlAsync(
            $"""
             INSERT INTO readers ("Id", "Role", "Region", "SeenAt")
             VALUES ({reader.Id}, {(int)reader.Role}, {reader.Region}, {now.ToUnixTimeMilliseconds()})
             ON CONFLICT ("Id") DO UPDATE
             SET "Role" = excluded."Role", "Region" = excluded."Region", "SeenAt" = excluded."SeenAt"
             """,
            cancellationToken);
    }

    private sealed record EdgeCount(string? Region, int Edges);
}
