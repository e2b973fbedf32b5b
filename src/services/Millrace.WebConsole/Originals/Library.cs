using System.Collections.Concurrent;
using System.Text;
using Millrace.Core.Originals;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>
/// Finds, moves and deletes originals and whole folders. New paths are stored as NFC, and never beside an original
/// whose path differs only in its Unicode form. Every method throws <see cref="ApiException"/> at the first failure,
/// and the changes before it remain.
/// </summary>
internal sealed class Library(ApiConnection edge, TimeProvider time, CancellationToken cancellationToken)
{
    private const int PageSize = 1_000;

    private readonly LibraryRequests _requests = new(edge, time, cancellationToken);

    public Trash Trash => new(_requests);

    /// <summary>Returns the original at a path or, if there is none, at another Unicode form of the path.</summary>
    public async Task<OriginalDto?> FindAsync(string path)
    {
        // A path sorts before all longer paths that start with it, so one entry is enough.
        var page = await ListAsync(path, 1);
        return page.Originals.FirstOrDefault(each => each.Path == path)
            ?? (await FindSpellingsAsync([OriginalPath.Normalize(path)])).FirstOrDefault();
    }

    /// <summary>Lists a folder, or the files in and below it whose names contain a text.</summary>
    /// <param name="index">The position of an entry that the listing must contain.</param>
    public Task<Listing> BrowseAsync(string folder, string search = "", int index = 0) => Listing.ReadAsync(
        (cursor, limit) => ListAsync(
            folder, Math.Min(limit, PageSize), cursor,
            search.Length == 0 ? "&delimiter=/" : "&search=" + Uri.EscapeDataString(search)),
        index);

    /// <summary>Counts the originals in and below folders, up to a limit.</summary>
    public async Task<int> CountAsync(IEnumerable<string> folders, int limit) => await folders.ToAsyncEnumerable()
        .SelectMany(folder => ListAllAsync(folder)).Take(limit).CountAsync(cancellationToken);

    /// <summary>Stores a copy. No original is replaced.</summary>
    /// <param name="source">An original, a temporary upload or a URL.</param>
    public async Task<OriginalDto> CopyAsync(string source, string path) => await _requests.PostAsync<OriginalDto>(
        "copy", new { source, path = (await FindAsync(path))?.Path ?? OriginalPath.Normalize(path) });

    /// <summary>Sets or removes a focal point, unless the file has been replaced since it was listed.</summary>
    public async Task SetFocalPointAsync(OriginalDto original, FocalPointDto? point)
    {
        // Unlike a property, an entry of a dictionary is sent even if it is null.
        var body = new Dictionary<string, object?> { ["path"] = original.Path, ["focalPoint"] = point };
        try
        {
            await _requests.PostIfMatchAsync("set-focal-point", body, original.Etag);
        }
        catch (ApiException error) when (error.Code == "precondition-failed")
        {
            throw new ApiException(
                error.Status, error.Code, "The image was replaced in the meantime. Choose the point again.", error);
        }
    }

    /// <summary>Gives originals and folders new paths. A path in use fails only after the other moves.</summary>
    public async Task MoveAsync(IEnumerable<(string From, string To)> moves)
    {
        List<(string From, string To)> files = [];
        foreach (var (from, to) in moves.Where(move => move.From != move.To))
        {
            if (OriginalPaths.IsBelow(to, from))
                throw new ApiException(400, null, $"The folder {from} cannot be moved into itself.");
            var paths = OriginalPaths.IsFolder(from)
                ? await ListAllAsync(from).Select(original => original.Path).ToListAsync(cancellationToken)
                : [from];
            files.AddRange(paths.Select(path => (path, OriginalPath.Normalize(to + path[from.Length..]))));
        }

        // The API rejects a move to the path of an existing original.
        var existing = (await FindSpellingsAsync(files.Select(file => file.To)))
            .Select(original => original.Path).ToLookup(OriginalPath.Normalize);
        var skipped = new ConcurrentBag<string>();
        files.RemoveAll(file => file.From == file.To);
        await _requests.ForEachAsync(files, async file =>
        {
            var target = existing[file.To].FirstOrDefault(path => path != file.From) ?? file.To;
            if (!await TryMoveAsync(file.From, target)) skipped.Add(file.From);
        });
        if (!skipped.IsEmpty) throw CreateInUseError(files.Count - skipped.Count, skipped);
    }

    public Task DeleteAsync(IEnumerable<string> paths) => _requests.ForEachAsync([.. paths], async path =>
    {
        if (!OriginalPaths.IsFolder(path))
        {
            await _requests.DeleteAsync(OriginalPaths.GetApiPath(path));
            return;
        }
        for (var hasMore = true; hasMore;)
            hasMore = (await _requests.PostAsync<OriginalDeletionDto>("delete-prefix", new { prefix = path })).More;
    });

    private static ApiException CreateInUseError(int moved, IEnumerable<string> skipped) => new(
        412, null,
        (moved > 0 ? $"Moved {Format.Count(moved, "original")}. " : "")
        + $"Did not move {Format.Abbreviate([.. skipped.Order(StringComparer.Ordinal)])}, because the new name is in "
        + "use. Rename or delete the other image.");

    private async Task<bool> TryMoveAsync(string from, string path)
    {
        try
        {
            await _requests.PostAsync<OriginalDto>("move", new { source = OriginalPaths.GetSource(from), path });
            return true;
        }
        catch (ApiException error) when (error.Code == "precondition-failed")
        {
            return false;
        }
    }

    // Returns the originals whose NFC form is one of the paths. The forms of a path have its leading ASCII in common.
    private async Task<List<OriginalDto>> FindSpellingsAsync(IEnumerable<string> composed)
    {
        var paths = composed.Where(path => !Ascii.IsValid(path)).ToHashSet();
        if (paths.Count == 0) return [];
        var common = paths.Aggregate((left, right) => left[..left.AsSpan().CommonPrefixLength(right)]);
        var search = paths.Count == 1 ? OriginalPaths.GetName(common) : "";
        return await ListAllAsync(string.Concat(common.TakeWhile(char.IsAscii)), search)
            .Where(original => paths.Contains(OriginalPath.Normalize(original.Path))).ToListAsync(cancellationToken);
    }

    private async IAsyncEnumerable<OriginalDto> ListAllAsync(string prefix, string search = "")
    {
        for (var cursor = ""; cursor is not null;)
        {
            var page = await ListAsync(prefix, PageSize, cursor, "&search=" + Uri.EscapeDataString(search));
            foreach (var original in page.Originals) yield return original;
            cursor = page.Next;
        }
    }

    // For a prefix that matches nothing, the API lists its composed form, which is another folder in the console.
    private async Task<OriginalPageDto> ListAsync(string prefix, int limit, string? cursor = null, string query = "")
    {
        var page = await _requests.GetAsync<OriginalPageDto>(OriginalPaths.GetListPath(prefix, limit, cursor) + query);
        var paths = page.Originals.Select(original => original.Path).Concat(page.Folders ?? []);
        var isExact = paths.All(path => path.StartsWith(prefix, StringComparison.Ordinal));
        return isExact ? page : page with { Originals = [], Folders = [], Next = null };
    }
}
