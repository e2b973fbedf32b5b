using System.Globalization;
using Millrace.Hosting.SingleServer;
using Millrace.Primitives.Files;
using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>
/// Updates a backup. Files are copied until a snapshot needs no others, so each pass is shorter than the one before.
/// The previous backup stays valid until the manifest is replaced.
/// </summary>
internal sealed class BackupWriter(string data, string backup, CancellationToken cancellationToken)
{
    /// <summary>The option that sets <see cref="IsForced"/>.</summary>
    public const string ForceOption = "--force";

    /// <summary>The errno value ENOSPC, which .NET reports in HResult.</summary>
    public const int NoSpace = 28;

    private const int PassesMax = 20;

    // The server's write-ahead logs grow while a snapshot is open, so more files than this are copied without one.
    private const int FinalFilesMax = 1_000;

    /// <summary>Whether to replace the backup even if that loses data which the server did not delete.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether to skip the verification of the server's files that have already been backed up.</summary>
    public bool IsQuick { get; init; }

    public async Task<BackupResult> RunAsync()
    {
        try
        {
            await using var held = Prepare();
            var update = await WriteUpdateAsync();
            WriteManifest(backup, update.Hashes);
            var remaining = BackupCleanup.Run(backup, update.Hashes.Keys);
            return new(
                $"Backed up {update.Hashes.Count} files to '{backup}', including {update.NewCount} new image files.",
                [.. update.Damage, .. remaining]);
        }
        catch (IOException exception) when (exception.HResult == NoSpace)
        {
            throw new IOException(
                $"'{backup}' was not updated, because its disk is full. Free up space, and run the command again. It "
                + "reuses the files that were copied.",
                exception);
        }
    }

    // The previous database is closed on return, because NFS and FUSE cannot remove the directory of an open file.
    private async Task<Update> WriteUpdateAsync()
    {
        using var previous = new PreviousBackup(backup);
        var damage = new DatabaseDamage(data, IsForced ? null : previous);
        try
        {
            return await WriteUpdateAsync(previous, damage);
        }
        catch (Exception exception) when (exception is not (OperationCanceledException or InvalidDataException))
        {
            damage.CheckServer();
            throw;
        }
    }

    private async Task<Update> WriteUpdateAsync(PreviousBackup previous, DatabaseDamage damage)
    {
        var guard = IsForced ? null : new UpdateGuard(data, backup, previous, cancellationToken);
        if (guard is not null) await guard.CheckServerAsync();

        // A snapshot that cannot be removed is reported after the update.
        List<string> needed = [.. previous.ListNeeded(), .. ListLiveContents()];
        _ = BackupCleanup.Run(backup, needed);
        try
        {
            return await WriteSnapshotAsync(previous, guard, damage);
        }
        catch
        {
            _ = BackupCleanup.Run(backup, needed);
            throw;
        }
    }

    private async Task<Update> WriteSnapshotAsync(PreviousBackup previous, UpdateGuard? guard, DatabaseDamage damage)
    {
        var contents = new BackupContents(data, backup, previous.Hashes);
        var now = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd-HHmmss-fff", CultureInfo.InvariantCulture);
        var hashes = await CopyAsync(contents, $"{Snapshots}/{now}", damage);
        if (FindName(hashes, DataSnapshot.Objects) is not { } name)
        {
            // The store must not have disappeared since the guard saw it.
            RequireStore();
            if (guard is not null) await guard.CheckServerAsync();
            return new(hashes, [], 0);
        }
        var database = Path.Combine(backup, name);
        var changed = IsForced ? [] : ChangedRows.Revert(database, previous);
        var (originals, indexes) = await new OriginalVerifier(data, contents, previous.Rows, IsQuick)
            .RunAsync(database, cancellationToken);
        if (guard is not null) await guard.CheckSnapshotAsync(database, indexes);
        hashes[name] = ComputeHash(database);
        var lost = AddContents(contents, database, hashes);
        return new(hashes, [.. changed, .. originals, .. indexes, .. lost], contents.CopiedCount);
    }

    private FileStream Prepare()
    {
        var lockPath = Path.Combine(backup, LockName);
        RequireStore();
        if (!File.Exists(lockPath) && !IsUnused(backup))
            throw new IOException($"'{backup}' contains other files. Use an empty directory or an earlier backup.");
        if (Path.GetRelativePath(data, backup).Split('/')[0] != "..")
            Console.Error.WriteLine("millrace: warning: the backup is inside the data directory. Use another disk.");
        PrivateDirectory.Create(backup);
        return new FileStream(lockPath, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
    }

    private void RequireStore()
    {
        UnfinishedRestore.Reject(data);
        if (new FileInfo(Path.Combine(data, DataSnapshot.Objects)) is { Exists: true, Length: > 0 }) return;
        if (!DataSnapshot.HasStore(data) && DataBuckets.FindStore(data) is not null) return;
        throw new IOException(
            $"--data: '{data}' has no readable object store. Use the directory of 'serve', and mount its volumes.");
    }

    private List<string> ListLiveContents()
    {
        if (!DataSnapshot.HasStore(data)) return [];
        using var live = ObjectRows.OpenLive(data);
        return live.ListContents();
    }

    // A file that was absent before the snapshot is lost. One that disappears afterward requires a new snapshot.
    private async Task<Dictionary<string, string>> CopyAsync(
        BackupContents contents, string name, DatabaseDamage damage)
    {
        for (var pass = 0; pass < PassesMax; pass++)
        {
            List<string> uncopied;
            if (DataSnapshot.HasStore(data)) BackupLineage.Stamp(data);
            using (var snapshot = new DataSnapshot(data))
            {
                if (!snapshot.TryTake()) continue;
                uncopied = snapshot.ListContents().FindAll(contents.NeedsCopy);
                if (uncopied.Count <= FinalFilesMax)
                {
                    await CopyFilesAsync(contents, uncopied);
                    if (uncopied.Exists(file => contents.FindHash(file) is null)) continue;
                    return snapshot.CopyTo(Path.Combine(backup, name), damage)
                        .ToDictionary(file => $"{name}/{file.Key}", file => file.Value);
                }
            }
            await CopyFilesAsync(contents, uncopied);
        }
        throw new IOException("Files change faster than they can be copied. Use a faster disk, or stop the server.");
    }

    private Task CopyFilesAsync(BackupContents contents, List<string> names) => Parallel.ForEachAsync(
        names, Limit(cancellationToken),
        (name, _) =>
        {
            contents.Copy(name);
            return ValueTask.CompletedTask;
        });

    // Returns a message for each lost file of a job or of billing. The verifier reports originals and the trash.
    private List<string> AddContents(BackupContents contents, string database, Dictionary<string, string> hashes)
    {
        using var rows = ObjectRows.OpenSaved(database);
        const string others = "SELECT file FROM objects WHERE file IS NOT NULL AND key NOT GLOB 'originals/*'";
        if (!IsQuick) rows.Select(others).ForEach(file => contents.Repair(GetContentName(file)));
        List<string> lost = [];
        foreach (var name in rows.ListContents())
        {
            const string sql = "SELECT key FROM objects WHERE file = $key AND key NOT GLOB 'originals/*'";
            if (contents.FindHash(name) is { } hash) hashes[name] = hash;
            else lost.AddRange(rows.Select(sql, Path.GetFileName(name)));
        }
        return lost.ConvertAll(key => $"The server has lost the file of '{key}', and the backup has no copy.");
    }

    /// <summary>A snapshot whose files are complete, but which the manifest does not list yet.</summary>
    private sealed record Update(Dictionary<string, string> Hashes, List<string> Damage, int NewCount);
}
