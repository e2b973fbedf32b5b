using System.Globalization;
using Millrace.Hosting.SingleServer;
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

    private const int PassesMax = 20;

    // The server's write-ahead logs grow while a snapshot is open, so more files than this are copied without one.
    private const int FinalFilesMax = 1_000;

    /// <summary>Whether to replace the backup even if that loses data which the server did not delete.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether to skip the verification of the server's files that have already been backed up.</summary>
    public bool IsQuick { get; init; }

    public async Task<BackupResult> RunAsync()
    {
        await using var held = Prepare();
        var manifest = ReadManifest(backup);
        using var previous = OpenPrevious(manifest);
        RequireSameServer(manifest, previous);
        var contents = new BackupContents(data, backup, manifest);
        var now = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd-HHmmss-fff", CultureInfo.InvariantCulture);
        var snapshot = $"{Snapshots}/{now}";
        var hashes = await CopyAsync(contents, snapshot);
        var damage = await VerifyAsync(contents, previous, snapshot);

        hashes[$"{snapshot}/{DataSnapshot.Objects}"] = ComputeHash(GetDatabasePath(snapshot));
        damage.AddRange(AddContents(contents, snapshot, hashes));
        WriteManifest(backup, hashes);
        DeleteUnlisted(hashes, now);
        return new(
            $"Backed up {hashes.Count} files to '{backup}', including {contents.CopiedCount} new image files.", damage);
    }

    private FileStream Prepare()
    {
        var lockPath = Path.Combine(backup, LockName);
        RequireStore();
        if (!File.Exists(lockPath) && !IsUnused(backup))
            throw new IOException($"'{backup}' contains other files. Use an empty directory or an earlier backup.");
        if (Path.GetRelativePath(data, backup).Split('/')[0] != "..")
            Console.Error.WriteLine("millrace: warning: the backup is inside the data directory. Use another disk.");
        Directory.CreateDirectory(backup);
        return new FileStream(lockPath, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
    }

    private void RequireStore()
    {
        UnfinishedRestore.Reject(data);
        if (new FileInfo(Path.Combine(data, DataSnapshot.Objects)) is { Exists: true, Length: > 0 }) return;
        throw new IOException(DataStoreCheck.FindBucket(data) is { } bucket
            ? $"--data: The objects are in the bucket '{bucket}', which this command cannot back up. Stop the server, "
                + $"copy '{data}' with cp -a, and back up the bucket separately."
            : $"--data: '{data}' has no readable object store. Use the directory of 'serve', and mount its volumes.");
    }

    // A backup whose manifest was lost can still be the only copy.
    private ObjectRows? OpenPrevious(Dictionary<string, string> manifest)
    {
        var names = manifest.Count > 0 ? manifest.Keys : ListFiles(backup, Snapshots);
        var name = names.Where(name => ToDataPath(name) == DataSnapshot.Objects).Max(StringComparer.Ordinal);
        return name is null ? null : ObjectRows.TryOpenSaved(Path.Combine(backup, name));
    }

    // A server that has lost its disk or runs on an older copy must not delete the only copy of what it lacks.
    private void RequireSameServer(Dictionary<string, string> manifest, ObjectRows? previous)
    {
        if (IsForced) return;
        var secret = manifest.FirstOrDefault(file => ToDataPath(file.Key) == DataSnapshot.Secret).Value;
        if (secret is not null && secret != ComputeHash(Path.Combine(data, DataSnapshot.Secret)))
            throw CreateRejection("The backup belongs to a server with another operator secret.");
        if (BackupLineage.FindLoss(data, previous, manifest.Keys.Where(IsContent)) is not { } lost) return;
        throw CreateRejection(previous is null
            ? $"The backup's objects.db is damaged or missing, so nothing shows that the server has deleted '{lost}'."
            : $"'{data}' has another object store or an older copy. For example, it lacks the backup's '{lost}'.");
    }

    private IOException CreateRejection(string reason) => new(
        $"'{backup}' was not updated. {reason} Restore the backup, or back up to a new directory. To replace the "
        + $"backup anyway, add {ForceOption}.");

    // A file that was absent before the snapshot is lost. One that disappears afterward requires a new snapshot.
    private async Task<Dictionary<string, string>> CopyAsync(BackupContents contents, string name)
    {
        for (var pass = 0; pass < PassesMax; pass++)
        {
            List<string> wanted;
            BackupLineage.Stamp(data);
            using (var snapshot = new DataSnapshot(data))
            {
                if (!snapshot.TryTake()) continue;
                wanted = snapshot.ListContents().FindAll(contents.IsWanted);
                if (wanted.Count <= FinalFilesMax)
                {
                    await CopyFilesAsync(contents, wanted);
                    if (wanted.Exists(file => contents.FindHash(file) is null)) continue;
                    return snapshot.CopyTo(Path.Combine(backup, name))
                        .ToDictionary(file => $"{name}/{file.Key}", file => file.Value);
                }
            }
            await CopyFilesAsync(contents, wanted);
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

    // An intact index is the only record of the originals' paths, so a damaged one does not replace it.
    private async Task<List<string>> VerifyAsync(BackupContents contents, ObjectRows? previous, string snapshot)
    {
        var (originals, indexes) = await new OriginalVerifier(data, contents, previous, IsQuick)
            .RunAsync(GetDatabasePath(snapshot), cancellationToken);
        if (indexes.Count == 0 || IsForced || previous is null) return [.. originals, .. indexes];
        var known = await previous.ForEachOriginalAsync(_ => { }, cancellationToken);
        if (indexes.Except(known).FirstOrDefault() is not { } fresh) return [.. originals, .. indexes];
        Directory.Delete(Path.Combine(backup, snapshot), recursive: true);
        throw CreateRejection(fresh);
    }

    // Returns a message for each lost file of a job or of billing. The verifier reports the live originals.
    private List<string> AddContents(BackupContents contents, string snapshot, Dictionary<string, string> hashes)
    {
        using var rows = ObjectRows.OpenSaved(GetDatabasePath(snapshot));
        List<string> lost = [];
        foreach (var name in rows.ListContents())
        {
            const string sql = "SELECT key FROM objects WHERE file = $key AND key NOT GLOB 'originals/*'";
            if (contents.FindHash(name) is { } hash) hashes[name] = hash;
            else lost.AddRange(rows.Select(sql, Path.GetFileName(name)));
        }
        return lost.ConvertAll(key => $"The server has lost the file of '{key}', and the backup has no copy.");
    }

    private void DeleteUnlisted(Dictionary<string, string> hashes, string snapshotName)
    {
        foreach (var name in ListFiles(backup, Contents).Where(IsContent).Except(hashes.Keys))
            File.Delete(Path.Combine(backup, name));
        foreach (var older in new DirectoryInfo(Path.Combine(backup, Snapshots)).GetDirectories())
        {
            if (older.Name != snapshotName) older.Delete(recursive: true);
        }
    }

    private string GetDatabasePath(string snapshot) => Path.Combine(backup, snapshot, DataSnapshot.Objects);
}
