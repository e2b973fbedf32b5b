using Millrace.Hosting.SingleServer;
using Millrace.Originals;
using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>
/// Rejects an update that would remove from a backup what the server has not deleted. The backup may be the only copy
/// if the server has lost its disk, runs on an older copy, or has moved its originals. Methods throw
/// <see cref="IOException"/> to reject the update.
/// </summary>
internal sealed class UpdateGuard(
    string data, string backup, PreviousBackup previous, CancellationToken cancellationToken)
{
    private const string RestoreAdvice = "Restore the backup, or back up to a new directory.";
    private const string SelectTenants = "SELECT Id FROM tenants";

    /// <summary>Checks the server before anything is copied.</summary>
    public async Task CheckServerAsync()
    {
        foreach (var secret in (string[])[DataSnapshot.Secret, DataSnapshot.Seal])
        {
            if (FindName(previous.Hashes, secret) is not { } name) continue;
            var path = Path.Combine(data, secret);
            if (!File.Exists(path) || previous.Hashes[name] != ComputeHash(path))
                throw CreateRejection($"The backup belongs to another server, or '{path}' is damaged or missing.");
        }
        if (DataSnapshot.HasStore(data))
        {
            await CheckStoreAsync();
        }
        else if (previous.Rows is not null || FindName(previous.Hashes, DataSnapshot.Objects) is not null)
        {
            throw CreateRejection($"The backup has a local object store, which '{data}' lacks.");
        }
        if (FindLostTenant() is { } tenant)
            throw CreateRejection($"'{data}' has an older database, which lacks the backup's tenant {tenant}.");
        if (DataSnapshot.DatabaseNames.FirstOrDefault(IsLost) is { } lost)
            throw CreateRejection($"'{Path.Combine(data, lost)}' is missing or empty.");
    }

    /// <summary>Checks the new snapshot's database, because the server has continued to run.</summary>
    /// <param name="damagedIndexes">A message for each damaged index of originals in that database.</param>
    public async Task CheckSnapshotAsync(string database, List<string> damagedIndexes)
    {
        if (previous.Rows is not { } saved) return;

        // An intact index is the only record of the originals' paths, so a damaged one does not replace it.
        if (damagedIndexes.Count > 0)
        {
            var known = await saved.ForEachOriginalAsync(_ => { }, cancellationToken);
            if (damagedIndexes.Except(known).FirstOrDefault() is { } fresh) throw CreateRejection(fresh);
        }
        using var rows = ObjectRows.OpenSaved(database);
        await CheckMigrationAsync(rows, saved);
    }

    private async Task CheckStoreAsync()
    {
        using var live = ObjectRows.OpenLive(data);
        if (BackupLineage.FindLoss(live, previous.Rows, previous.Hashes.Keys.Where(IsContent)) is { } lost)
        {
            throw CreateRejection(previous.Rows is null
                ? $"The backup's objects.db is damaged or missing, so nothing shows that '{lost}' was deleted."
                : $"'{data}' has another object store, an older copy or damage. It lacks the backup's '{lost}'.");
        }
        if (previous.Rows is { } saved) await CheckMigrationAsync(live, saved);
    }

    private async Task CheckMigrationAsync(ObjectRows current, ObjectRows saved)
    {
        if (!MigrationMark.HasChanged(current, saved) && !HasNewBucket()) return;
        var before = new OriginalLibrary(saved, TimeProvider.System);
        var after = new OriginalLibrary(current, TimeProvider.System);
        var count = 0;
        await foreach (var tenant in before.Sweep.ListTenantsAsync(cancellationToken))
        {
            var missing = ListVersions(before, tenant).Except(ListVersions(after, tenant));
            count += await missing.CountAsync(cancellationToken);
        }
        if (count == 0) return;
        throw CreateRejection(
            $"The update would remove {count} images that the server may have moved to a bucket, which this command "
            + "does not copy.",
            "Keep the backup and back up to a new directory, or back up the bucket first.");
    }

    // Release 0.5 migrates without a mark, and does not back up the names of buckets.
    private bool HasNewBucket() => DataBuckets.FindOriginals(data) is not null
        && FindName(previous.Hashes, DataBuckets.StoreName) is null
        && FindName(previous.Hashes, DataBuckets.OriginalsName) is null;

    private IAsyncEnumerable<Guid> ListVersions(OriginalLibrary library, string tenant) =>
        library.ListAllAsync(tenant, cancellationToken)
            .Concat(library.Trash.ListAllAsync(tenant, cancellationToken).Select(entry => entry.Original))
            .Select(original => original.Version);

    private bool IsLost(string database)
    {
        if (previous.FindIntact(database) is not { } path) return false;
        using var saved = BackupDatabases.OpenSaved(path);
        if (!BackupDatabases.HasTables(saved)) return false;
        if (!File.Exists(Path.Combine(data, database))) return true;
        using var live = BackupDatabases.OpenLive(Path.Combine(data, database));
        return !BackupDatabases.HasTables(live);
    }

    // A tenant's row remains even after its erasure.
    private string? FindLostTenant()
    {
        if (FindName(previous.Hashes, DataSnapshot.Management) is not { } name) return null;
        using var saved = ObjectRows.TryOpenSaved(Path.Combine(backup, name), "tenants");
        var tenants = saved?.Select(SelectTenants) ?? [];
        var path = Path.Combine(data, DataSnapshot.Management);
        if (!File.Exists(path)) return tenants.FirstOrDefault();
        using var live = new ObjectRows(BackupDatabases.OpenLive(path));
        return tenants.Except(live.Select(SelectTenants)).FirstOrDefault();
    }

    private IOException CreateRejection(string reason, string advice = RestoreAdvice) => new(
        $"'{backup}' was not updated. {reason} {advice} To replace the backup anyway, add {BackupWriter.ForceOption}.");
}
