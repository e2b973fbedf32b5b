using System.Collections.Concurrent;
using System.Globalization;
using static Millrace.Backups.BackupDirectory;

namespace Millrace.Backups;

/// <summary>
/// Updates a backup. Files are copied until a snapshot needs no others, so each pass is shorter than the one before.
/// The previous backup stays valid until the manifest is replaced.
/// </summary>
internal sealed class BackupWriter(string data, string backup, CancellationToken cancellationToken)
{
    private const int PassesMax = 20;
    private const int ConcurrencyMax = 8;

    // The server's write-ahead logs grow while a snapshot is open, so more files than this are copied without one.
    private const int FinalFilesMax = 1_000;

    private readonly ConcurrentDictionary<string, string> _present = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _absent = new(StringComparer.Ordinal);
    private int _copied;

    public BackupResult Run()
    {
        using var held = Prepare();
        foreach (var (name, hash) in ReadManifest(backup).Where(file => File.Exists(Path.Combine(backup, file.Key))))
            _present[name] = hash;
        RequireSameServer();
        for (var pass = 0; pass < PassesMax; pass++)
        {
            if (TryFinish(out var wanted) is { } result) return result;
            CopyAll(wanted);
        }
        throw new IOException("Files change faster than they can be copied. Use a faster disk, or stop the server.");
    }

    private FileStream Prepare()
    {
        var lockPath = Path.Combine(backup, LockName);
        if (!File.Exists(Path.Combine(data, DataSnapshot.Objects)))
            throw new IOException($"--data: '{data}' has no readable object store. Use the directory of 'serve'.");
        if (!File.Exists(lockPath) && !IsUnused(backup))
            throw new IOException($"'{backup}' contains other files. Use an empty directory or an earlier backup.");
        Directory.CreateDirectory(backup);
        return new FileStream(lockPath, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
    }

    // A server that has lost its disk starts empty, with a new secret. Its next backup must not delete the only copy.
    private void RequireSameServer()
    {
        var saved = _present.FirstOrDefault(file => ToDataPath(file.Key) == DataSnapshot.Secret).Value;
        if (saved is null || saved == ComputeHash(Path.Combine(data, DataSnapshot.Secret))) return;
        throw new IOException(
            $"'{backup}' belongs to a server with another operator secret. Restore it, or use a new directory.");
    }

    // A file that was absent before the snapshot is lost. One that disappears afterward requires a new snapshot.
    private BackupResult? TryFinish(out List<string> remaining)
    {
        remaining = [];
        using var snapshot = new DataSnapshot(data);
        if (!snapshot.TryTake()) return null;
        var contents = snapshot.ListContents();
        var wanted = contents.FindAll(name => !_present.ContainsKey(name) && !_absent.ContainsKey(name));
        if (wanted.Count > FinalFilesMax) remaining = wanted;
        else CopyAll(wanted);
        return wanted.TrueForAll(_present.ContainsKey) ? Commit(snapshot, contents) : null;
    }

    private void CopyAll(List<string> names) => Parallel.ForEachAsync(
        names, new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken },
        (name, _) =>
        {
            Copy(name);
            return ValueTask.CompletedTask;
        }).GetAwaiter().GetResult();

    private void Copy(string name)
    {
        using var file = TryOpen(Path.Combine(data, ToDataPath(name)!));
        if (file is null)
        {
            _absent[name] = true;
            return;
        }
        _present[name] = Write(Path.Combine(backup, name), file);
        Interlocked.Increment(ref _copied);
    }

    private BackupResult Commit(DataSnapshot snapshot, List<string> contents)
    {
        var now = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd-HHmmss-fff", CultureInfo.InvariantCulture);
        var hashes = contents.Where(_present.ContainsKey).ToDictionary(name => name, name => _present[name]);
        foreach (var (name, hash) in snapshot.CopyTo(Path.Combine(backup, Snapshots, now)))
            hashes[$"{Snapshots}/{now}/{name}"] = hash;
        WriteManifest(backup, hashes);

        foreach (var name in ListFiles(backup, Contents).Except(hashes.Keys)) File.Delete(Path.Combine(backup, name));
        foreach (var older in new DirectoryInfo(Path.Combine(backup, Snapshots)).GetDirectories())
        {
            if (older.Name != now) older.Delete(recursive: true);
        }
        var lost = contents.Where(_absent.ContainsKey).Select(
            name => $"The server has lost '{ToDataPath(name)}'. Run 'millrace doctor --scan' to find its original.");
        return new($"Backed up {hashes.Count} files to '{backup}', including {_copied} new image files.", [.. lost]);
    }
}
