using System.Runtime.CompilerServices;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>Selects a page of a tenant's originals.</summary>
/// <param name="After">The <see cref="OriginalPage.Next"/> of the previous page, or null for the first page.</param>
/// <param name="Limit">The maximum number of originals and folders together.</param>
public sealed record OriginalQuery(string Prefix, string? After, int Limit)
{
    /// <summary>The number of paths after which a search returns, even if its page is not full.</summary>
    public const int ExaminedMax = 5_000;

    /// <summary>Whether paths that have a slash after the prefix are listed as one entry for their folder.</summary>
    public bool GroupsFolders { get; init; }

    /// <summary>
    /// Text that the last segment of a path must contain, in any case and with any accents. Unless folders are grouped,
    /// a search also lists the matching folders at any depth.
    /// </summary>
    public string Search { get; init; } = "";

    /// <summary>The earliest modification time of a listed original, or null. Folders are always listed.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The latest modification time of a listed original, or null.</summary>
    public DateTimeOffset? Until { get; init; }
}

/// <summary>A page of a tenant's originals, in ordinal order of their paths.</summary>
/// <param name="Folders">The paths of the folders, each with a final slash.</param>
/// <param name="Next">The last path or folder that the page covers, or null on the last page.</param>
/// <param name="StoredBytes">The size of all of the tenant's originals.</param>
/// <param name="StoredCount">The number of all of the tenant's originals.</param>
public sealed record OriginalPage(
    IReadOnlyList<StoredOriginal> Originals, IReadOnlyList<string> Folders, string? Next, long StoredBytes,
    long StoredCount);

/// <summary>Reads one page from a commit. The content of a folder is skipped without being read.</summary>
internal sealed class OriginalListing(IndexTree tree, string tenant, IndexCommit commit, OriginalQuery query)
{
    private bool FindsFolders => query.Search.Length > 0 && !query.GroupsFolders;

    public async Task<OriginalPage> ReadAsync(CancellationToken cancellationToken)
    {
        var page = new OriginalPage([], [], null, commit.Bytes, commit.Count);
        var (originals, folders, examined, last) = (new List<StoredOriginal>(), new List<string>(), 0, "");
        var search = OriginalPath.RemoveAccents(query.Search);
        await foreach (var (path, original) in ListWithFoldersAsync(cancellationToken))
        {
            if (originals.Count + folders.Count == query.Limit || ++examined > OriginalQuery.ExaminedMax)
                return page with { Originals = originals, Folders = folders, Next = last };
            last = path;
            var name = search.Length == 0 ? "" : OriginalPath.RemoveAccents(GetName(path));
            if (!name.Contains(search, StringComparison.OrdinalIgnoreCase)) continue;
            if (original is null) folders.Add(path);
            else if (IsInPeriod(original.ModifiedAt)) originals.Add(original);
        }
        return page with { Originals = originals, Folders = folders };
    }

    // A folder sorts directly before its content, so it is new if it follows the previous entry.
    private async IAsyncEnumerable<(string Path, StoredOriginal? Original)> ListWithFoldersAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var previous = string.CompareOrdinal(query.After, query.Prefix) < 0 ? query.Prefix : query.After!;
        await foreach (var (path, original) in ListAsync(cancellationToken))
        {
            var start = path.AsSpan().CommonPrefixLength(previous);
            while (FindsFolders && path.IndexOf('/', start) is >= 0 and var slash)
            {
                start = slash + 1;
                yield return (path[..start], null);
            }
            yield return (path, original);
            previous = path;
        }
    }

    // A folder has no original.
    private async IAsyncEnumerable<(string Path, StoredOriginal? Original)> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var first = string.CompareOrdinal(query.After, query.Prefix) < 0 ? query.Prefix : GetSuccessor(query.After!);
        for (string? folder = ""; folder is not null;)
        {
            folder = null;
            await foreach (var original in tree.ListAsync(tenant, commit.Root, first, cancellationToken))
            {
                if (!original.Path.StartsWith(query.Prefix, StringComparison.Ordinal)) break;
                folder = FindFolder(original.Path);
                yield return folder is null ? (original.Path, original) : (folder, null);
                if (folder is null) continue;
                first = GetSuccessor(folder);
                break;
            }
        }
    }

    private bool IsInPeriod(DateTimeOffset time) => !(time < query.Since || time > query.Until);

    private string? FindFolder(string path) =>
        query.GroupsFolders && path.IndexOf('/', query.Prefix.Length) is >= 0 and var slash
            ? path[..(slash + 1)]
            : null;

    private static string GetName(string path) => path[(path.TrimEnd('/').LastIndexOf('/') + 1)..];

    // The character after the slash is the digit zero, so this text follows every path in the folder.
    private string GetSuccessor(string path) => path.EndsWith('/') && !FindsFolders ? path[..^1] + '0' : path + '\0';
}
