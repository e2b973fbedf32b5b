using System.Collections.Concurrent;

namespace Millrace.Backups;

/// <summary>
/// Compares each original and trash entry of a new snapshot with the hash from its upload, and makes sure that the
/// backup has an intact copy if the server or the previous backup has one.
/// </summary>
/// <param name="previous">The database of the previous backup, or null if there is no readable one.</param>
/// <param name="isQuick">Whether to skip the server's files of which the backup has an intact copy.</param>
internal sealed class OriginalVerifier(string data, BackupContents contents, ObjectRows? previous, bool isQuick)
{
    private readonly ConcurrentQueue<string> _damage = new();
    private readonly ConcurrentQueue<ObjectRow> _earlierRows = new();

    /// <summary>Verifies the copy of <c>objects.db</c> at a path, and repairs its rows.</summary>
    /// <returns>A message for each damaged original, and a message for each damaged index.</returns>
    public async Task<(List<string> Originals, List<string> Indexes)> RunAsync(
        string path, CancellationToken cancellationToken)
    {
        List<string> indexes;
        using (var rows = ObjectRows.OpenSaved(path))
            indexes = await rows.ForEachOriginalAsync(Verify, cancellationToken);
        ChangedRows.Write(path, _earlierRows);
        return ([.. _damage.Order(StringComparer.Ordinal)], indexes);
    }

    private void Verify(SavedOriginal original)
    {
        var (name, isSaved) = (original.Row?.Name, IsSaved(original));
        if (isSaved && isQuick) return;
        if (original.Row?.GetHash(contents.HashLive) == original.Sha256)
        {
            // The copy is damaged, or the server's file has been repaired since it was copied.
            if (name is not null && !isSaved) contents.Copy(name);
            return;
        }
        if (!isSaved || !WasDeleted(original.Key)) ReportDamage(original);
    }

    // The backup's disk can damage a file too, so only a quick run trusts the recorded hash.
    private bool IsSaved(SavedOriginal original) =>
        original.Row?.Name is { } name
        && (isQuick ? contents.FindHash(name) : contents.HashSaved(name)) == original.Sha256;

    private void ReportDamage(SavedOriginal original) =>
        _damage.Enqueue($"The {original.Label} is damaged or missing on the server. " + (KeepIntactCopy(original)
            ? "The backup has an intact copy. Restore it to another directory, and upload the file again."
            : "The backup has no intact copy. Upload the file again."));

    private bool KeepIntactCopy(SavedOriginal original)
    {
        if (original.Row?.GetHash(contents.HashSaved) == original.Sha256) return true;
        if (previous?.Find(original.Key) is not { } row || row.GetHash(contents.HashSaved) != original.Sha256)
            return false;
        _earlierRows.Enqueue(row);
        return true;
    }

    // The server has continued to run since the snapshot.
    private bool WasDeleted(string key)
    {
        using var live = ObjectRows.OpenLive(data);
        return live.Find(key) is null;
    }
}
