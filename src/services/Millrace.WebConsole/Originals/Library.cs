using System.Collections.Concurrent;
using System.Text;
using Millrace.Core.Originals;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>
/// Finds, moves and deletes originals and whole folders. New paths are stored as NFC, and never beside an original
/// whose path differs only in its Unicode form. Every method can throw <see cref="ApiException"/>.
/// </summary>
internal sealed class Library(ApiConnection edge, TimeProvider time, CancellationToken cancellationToken)
{
    private const int PageSize = 1_000;
    private const string Changed = "It was moved, replaced or deleted in the meantime.";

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

    /// <summary>Lists a folder, or the files and folders in and below it whose names contain a text.</summary>
    /// <param name="index">The position of an entry that the listing must contain.</param>
    public Task<Listing> BrowseAsync(string folder, string search = "", int index = 0) => Listing.ReadAsync(
        (cursor, limit) => ListAsync(
            folder, Math.Min(limit, PageSize), cursor,
            search.Length == 0 ? "&delimiter=/" : "&search=" + Uri.EscapeDataString(search)),
        index);

    /// <summary>Returns the paths of the originals in and below folders, up to a limit.</summary>
    public async Task<HashSet<string>> ListPathsAsync(IEnumerable<string> folders, int limit) =>
        await folders.ToAsyncEnumerable().SelectMany(folder => ListAllAsync(folder)).Take(limit)
            .Select(original => original.Path).ToHashSetAsync(cancellationToken: cancellationToken);

    /// <summary>Stores a copy. No original is replaced.</summary>
    /// <param name="source">An original, a temporary upload or a URL.</param>
    public async Task<OriginalDto> CopyAsync(string source, string path)
    {
        var target = (await FindAsync(path))?.Path ?? OriginalPath.Normalize(path);
        try
        {
            return await _requests.PostAsync<OriginalDto>("copy", new { source, path = target });
        }
        catch (ApiException error) when (error.Code == Trash.PathInUse)
        {
            throw new ApiException(
                error.Status, error.Code, $"Nothing was stored, because {target} exists. Choose another name.", error);
        }
    }

    /// <summary>Sets or removes a focal point, unless the file has been replaced since it was listed.</summary>
    public async Task<OriginalDto> SetFocalPointAsync(OriginalDto original, FocalPointDto? point)
    {
        // Unlike a property, an entry of a dictionary is sent even if it is null.
        var body = new Dictionary<string, object?> { ["path"] = original.Path, ["focalPoint"] = point };
        try
        {
            return (await _requests.PostIfMatchAsync("set-focal-point", body, original.Etag)).Read<OriginalDto>();
        }
        catch (ApiException error) when (error.Code == "precondition-failed")
        {
            throw new ApiException(
                error.Status, error.Code, "The image was replaced in the meantime. Choose the point again.", error);
        }
    }

    /// <summary>Returns the offer to undo replacements, or null if the trash has none of the previous files.</summary>
    public async Task<UndoOffer?> OfferUndoAsync(IReadOnlyList<Replacement> replacements)
    {
        var entries = await Trash.FindPreviousAsync(replacements);
        if (entries.Count == 0) return null;
        var path = replacements is [var only] ? only.Path : null;
        var subject = path is null ? Format.Count(replacements.Count, "original") : $"“{OriginalPaths.GetName(path)}”";
        return new($"Replaced {subject}.", library => library.UndoReplacementsAsync(replacements))
        {
            ExpiresAt = entries[^1].ExpiresAt,
            Path = path,
        };
    }

    /// <summary>Gives originals and folders new paths, and continues after a file that cannot move.</summary>
    public async Task<MoveOutcome> MoveAsync(IEnumerable<(string From, string To)> moves)
    {
        var outcome = new BatchOutcome("move", "Moved");
        var files = await ListMovesAsync(moves, outcome);
        ConcurrentBag<Move> moved = [];

        // The API rejects a move to the path of an existing original.
        var existing = (await FindSpellingsAsync(files.Select(file => file.To)))
            .Select(original => original.Path).ToLookup(OriginalPath.Normalize);
        await _requests.ForEachAsync(files, file => outcome.AttemptAsync(file.From, async () =>
        {
            var path = existing[file.To].FirstOrDefault(path => path != file.From) ?? file.To;
            moved.Add(new(file.From, await MoveAsync(file.From, path, outcome)));
        }));
        return new(outcome, [.. moved]);
    }

    /// <summary>Moves originals back, except those that have been changed since.</summary>
    public async Task<BatchOutcome> UndoMovesAsync(IReadOnlyList<Move> moves)
    {
        var outcome = new BatchOutcome("move back", "Moved back");
        await _requests.ForEachAsync(moves, move => outcome.AttemptAsync(move.To.Path, async () =>
        {
            if (await HasAsync(move.To.Path, move.To.Sha256)) await MoveAsync(move.To.Path, move.From, outcome);
            else outcome.Skip(move.To.Path, Changed);
        }));
        return outcome;
    }

    /// <summary>Deletes originals and folders, and continues after one that cannot be deleted.</summary>
    public async Task<BatchOutcome> DeleteAsync(IEnumerable<string> paths)
    {
        var outcome = new BatchOutcome("delete", "Deleted");
        await _requests.ForEachAsync([.. paths], path => outcome.AttemptAsync(path, () => DeleteAsync(path, outcome)));
        return outcome;
    }

    private async Task<bool> HasAsync(string path, string sha256) => (await FindAsync(path))?.Sha256 == sha256;

    private async Task<OriginalDto> MoveAsync(string from, string path, BatchOutcome outcome)
    {
        var source = OriginalPaths.GetSource(from);
        var moved = await _requests.PostAsync<OriginalDto>("move", new { source, path });
        outcome.Add(1);
        return moved;
    }

    // Restoring to a path that the new file has left would not take that file out of use.
    private async Task<BatchOutcome> UndoReplacementsAsync(IReadOnlyList<Replacement> replacements)
    {
        var outcome = new BatchOutcome("restore", "Restored");
        var entries = await Trash.FindPreviousAsync(replacements);
        var previous = entries.ToLookup(entry => entry.Original.Path);
        await _requests.ForEachAsync(replacements, each => outcome.AttemptAsync(each.Path, async () =>
        {
            if (previous[each.Path].LastOrDefault() is not { } entry)
                outcome.Skip(each.Path, "The trash does not have the previous file.");
            else if (!await HasAsync(each.Path, each.Sha256))
                outcome.Skip(each.Path, $"{Changed} The previous file is in the trash.");
            else if (await Trash.TryRestoreAsync(entry, overwrite: true) is not null)
                outcome.Add(1);
        }));
        return outcome;
    }

    private async Task DeleteAsync(string path, BatchOutcome outcome)
    {
        if (!OriginalPaths.IsFolder(path))
        {
            await _requests.DeleteAsync(OriginalPaths.GetApiPath(path));
            outcome.Add(1);
            return;
        }
        var wasEmpty = true;
        for (var hasMore = true; hasMore;)
        {
            var step = await _requests.PostAsync<OriginalDeletionDto>("delete-prefix", new { prefix = path });
            outcome.Add(step.Deleted);
            wasEmpty &= step.Deleted == 0;
            hasMore = step.More;
        }
        if (wasEmpty) outcome.Skip(path, BatchOutcome.Gone);
    }

    // Replaces each folder with its files.
    private async Task<List<(string From, string To)>> ListMovesAsync(
        IEnumerable<(string From, string To)> moves, BatchOutcome outcome)
    {
        List<(string From, string To)> files = [];
        foreach (var (from, to) in moves)
        {
            if (from != to && OriginalPaths.IsBelow(to, from))
                throw new ApiException(400, null, $"The folder {from} cannot be moved into itself.");
            var paths = OriginalPaths.IsFolder(from)
                ? await ListAllAsync(from).Select(original => original.Path).ToListAsync(cancellationToken)
                : [from];
            var changed = paths.Select(path => (From: path, To: OriginalPath.Normalize(to + path[from.Length..])))
                .Where(file => from != to && file.From != file.To).ToList();
            if (changed.Count == 0) outcome.Skip(from, paths.Count == 0 ? BatchOutcome.Gone : "Its path is the same.");
            files.AddRange(changed);
        }
        return files;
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

/// <summary>A file that has taken the place of another.</summary>
internal sealed record Replacement(string Path, string PreviousSha256, string Sha256);

/// <param name="To">The original at its new path.</param>
internal sealed record Move(string From, OriginalDto To);

internal sealed record MoveOutcome(BatchOutcome Batch, IReadOnlyList<Move> Moves);
