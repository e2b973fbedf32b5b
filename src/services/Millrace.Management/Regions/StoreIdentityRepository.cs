using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Regions;

/// <summary>
/// Records the IDs of each region's buckets, so that an emptied or wrong bucket is noticed. Methods throw
/// <see cref="ManagementStoreException"/> if the database operation fails.
/// </summary>
public sealed class StoreIdentityRepository
{
    private readonly ChangeLog _changes;
    private readonly DatabaseConnector _database;

    internal StoreIdentityRepository(ChangeLog changes, DatabaseConnector database) =>
        (_changes, _database) = (changes, database);

    /// <summary>Returns a region's IDs, as <see cref="IStoreFeed.ReadAsync"/> describes them.</summary>
    public Task<Dictionary<string, string>> ReadAsync(string region, CancellationToken cancellationToken) =>
        _database.ReadAsync(db => db.StoreIdentities.AsNoTracking().Where(row => row.Region == region)
            .ToDictionaryAsync(row => row.Kind, row => row.StoreId, cancellationToken));

    /// <summary>Lists the names of the regions that have recorded a bucket.</summary>
    public Task<List<string>> ListRegionsAsync(CancellationToken cancellationToken) => _database.ReadAsync(
        db => db.StoreIdentities.Select(row => row.Region).Distinct().ToListAsync(cancellationToken));

    /// <summary>Records the ID of a bucket that has none. Returns whether it did.</summary>
    /// <param name="actor">The caller's name for the audit log.</param>
    public Task<Result<bool, ManagementError>> OfferAsync(
        string actor, string region, string kind, string id, CancellationToken cancellationToken) =>
        _changes.RunAsync<bool>(
            actor,
            async change =>
            {
                if (kind is not (StoreKinds.Objects or StoreKinds.Originals) || !IdentityNames.IsValid(id))
                    return ManagementError.Invalid("The store's 'kind' or 'id' is missing or invalid.");
                var rows = change.Db.StoreIdentities;
                var row = await rows.FindAsync([region, kind], cancellationToken);
                if (row is { StoreId: not StoreProtocol.Accepted }) return false;
                if (row is null) rows.Add(new() { Region = region, Kind = kind, StoreId = id });
                else row.StoreId = id;
                change.Audit("region.record-store", $"region/{region}", null, $"{kind} {id}");
                return true;
            },
            cancellationToken);

    /// <summary>Makes a region's edges record its buckets as they are. Returns the number of buckets.</summary>
    /// <param name="actor">The caller's name for the audit log.</param>
    public Task<Result<int, ManagementError>> AcceptAsync(
        string actor, string region, CancellationToken cancellationToken) =>
        _changes.RunAsync<int>(
            actor,
            async change =>
            {
                var rows = await change.Db.StoreIdentities.Where(row => row.Region == region)
                    .ToListAsync(cancellationToken);
                if (rows.Count == 0) return ManagementError.NotFound("region with a recorded store");
                var before = string.Join("; ", rows.Select(row => $"{row.Kind} {row.StoreId}"));
                foreach (var row in rows) row.StoreId = StoreProtocol.Accepted;
                change.Audit("region.accept-store", $"region/{region}", before, null);
                return rows.Count;
            },
            cancellationToken);
}
