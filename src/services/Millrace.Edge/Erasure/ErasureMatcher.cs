using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>The files that a job or an event mentions.</summary>
/// <param name="Path">The path that the source had, or null if it was not a stored original.</param>
/// <param name="Sha256">The hash of the source.</param>
/// <param name="Watermarks">The hashes of the watermarks, whose paths are not recorded.</param>
internal sealed record MentionedFiles(string? Path, string Sha256, IReadOnlyList<string> Watermarks);

/// <summary>
/// Decides whether a file that a job or an event mentions is being erased. The bytes count as well as the path, because
/// the original may have been moved since. A file that has a remaining copy belongs to that copy. Thread-safe.
/// </summary>
/// <param name="hashes">The SHA-256 hashes of the erased files.</param>
internal sealed class ErasureMatcher(
    List<OriginalLibrary> libraries, string tenant, OriginalSelection? selection, HashSet<string> hashes,
    CancellationToken cancellationToken)
{
    private readonly Lazy<Task<List<StoredOriginal>>> _copiesInTrash = FindCopies(
        libraries, library => library.Trash.ListAllAsync(tenant, cancellationToken).Select(entry => entry.Original),
        selection, hashes);

    private readonly Lazy<Task<List<StoredOriginal>>> _liveCopies =
        FindCopies(libraries, library => library.ListAllAsync(tenant, cancellationToken), selection, hashes);

    public async Task<bool> MatchesAsync(MentionedFiles files)
    {
        if (await MatchesSourceAsync(files.Path, files.Sha256)) return true;
        foreach (var hash in files.Watermarks.Where(hashes.Contains))
        {
            if (!(await _liveCopies.Value).Exists(copy => copy.Sha256 == hash)) return true;
        }
        return false;
    }

    private async Task<bool> MatchesSourceAsync(string? path, string hash)
    {
        if (path is not null && selection?.Matches(path) == true) return true;
        if (!hashes.Contains(hash)) return false;
        if (path is null) return true;
        foreach (var library in libraries)
        {
            if ((await library.ResolveAsync(tenant, path, cancellationToken))?.Sha256 == hash) return false;
        }
        return !(await _copiesInTrash.Value).Exists(copy => copy.Path == path && copy.Sha256 == hash);
    }

    private static Lazy<Task<List<StoredOriginal>>> FindCopies(
        List<OriginalLibrary> libraries, Func<OriginalLibrary, IAsyncEnumerable<StoredOriginal>> list,
        OriginalSelection? selection, HashSet<string> hashes)
    {
        var copies = libraries.ToAsyncEnumerable().SelectMany(list)
            .Where(each => hashes.Contains(each.Sha256) && selection?.Matches(each.Path) != true);
        return new(() => copies.ToListAsync().AsTask());
    }
}
