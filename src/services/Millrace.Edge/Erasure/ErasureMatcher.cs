using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>
/// Decides whether a file that a job or an event mentions is being erased. The bytes count as well as the path, because
/// the original may have been moved since. A file that has a remaining copy belongs to that copy. Thread-safe.
/// </summary>
/// <param name="hashes">The SHA-256 hashes of the erased files.</param>
internal sealed class ErasureMatcher(
    OriginalLibrary library, string tenant, OriginalSelection selection, HashSet<string> hashes,
    CancellationToken cancellationToken)
{
    private readonly Lazy<Task<List<StoredOriginal>>> _copiesInTrash = FindCopies(
        library.Trash.ListAllAsync(tenant, cancellationToken).Select(entry => entry.Original), selection, hashes);

    private readonly Lazy<Task<List<StoredOriginal>>> _liveCopies = FindCopies(
        library.ListAllAsync(tenant, cancellationToken), selection, hashes);

    /// <param name="path">The path that the file had, or null if it was not a stored original.</param>
    public async Task<bool> MatchesAsync(string? path, string hash)
    {
        if (path is not null && selection.Matches(path)) return true;
        if (!hashes.Contains(hash)) return false;
        if (path is null) return true;
        if ((await library.ResolveAsync(tenant, path, cancellationToken))?.Sha256 == hash) return false;
        return !(await _copiesInTrash.Value).Exists(copy => copy.Path == path && copy.Sha256 == hash);
    }

    /// <summary>A job does not record the path of its watermark, so this can read the whole index.</summary>
    public async Task<bool> MatchesWatermarkAsync(string hash) =>
        hashes.Contains(hash) && !(await _liveCopies.Value).Exists(copy => copy.Sha256 == hash);

    private static Lazy<Task<List<StoredOriginal>>> FindCopies(
        IAsyncEnumerable<StoredOriginal> originals, OriginalSelection selection, HashSet<string> hashes)
    {
        var copies = originals.Where(each => hashes.Contains(each.Sha256) && !selection.Matches(each.Path));
        return new(() => copies.ToListAsync().AsTask());
    }
}
