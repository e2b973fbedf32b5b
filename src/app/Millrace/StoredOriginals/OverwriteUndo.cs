using System.Collections.Concurrent;
using Millrace.Client;

namespace Millrace.StoredOriginals;

/// <summary>An original and the path to which it is copied or renamed.</summary>
internal sealed record CopyPair(Original From, string To);

/// <summary>
/// Prints the commands that undo a copy or a rename that has replaced originals. Renamed files go back first, because
/// the restore would otherwise move their only copy to the trash.
/// </summary>
/// <param name="before">The hashes of the originals that were in the target, by path.</param>
internal sealed class OverwriteUndo(
    OriginalsConnection call, string from, string to, Dictionary<string, string> before, DeletionUndo deletion)
{
    // The pairs that the command has tried, with the new original if it has succeeded.
    private readonly ConcurrentDictionary<CopyPair, Original?> _tried = new();

    /// <summary>Notes what the target contains. Call this before the first change.</summary>
    /// <param name="from">The source's path, or its folder.</param>
    /// <param name="to">The target's path, or its folder.</param>
    public static async Task<OverwriteUndo> StartAsync(
        OriginalsConnection call, string from, string to, List<CopyPair> pairs)
    {
        // Some targets can have another Unicode form than the folder.
        var isCommon = pairs.TrueForAll(pair => pair.To.StartsWith(to, StringComparison.Ordinal));
        var prefix = isCommon ? to : string.Concat(to.TakeWhile(char.IsAscii));
        var before = await call.Originals.ListAsync(prefix, call.Cancel)
            .ToDictionaryAsync(each => each.Path, each => each.Sha256, cancellationToken: call.Cancel);
        return new(call, from, to, before, await DeletionUndo.StartAsync(call, prefix));
    }

    public void Record(CopyPair pair, Original? result) => _tried[pair] = result;

    public async Task PrintAsync(bool moves)
    {
        var replacing = _tried.Where(each => Replaces(each.Key)).ToList();
        if (replacing.Count == 0) return;
        if (moves) deletion.Preparation = ListReturns();
        var replaced = replacing.Count(each => each.Value is not null);
        await deletion.PrintAsync(
            replaced, isComplete: replaced == replacing.Count,
            replacing.Select(each => each.Key.To).ToHashSet().Contains);
    }

    private bool Replaces(CopyPair pair) => before.TryGetValue(pair.To, out var hash) && hash != pair.From.Sha256;

    // A file that the target already had is not in the trash, so it must stay.
    private List<string> ListReturns()
    {
        var moved = _tried.Where(each => each.Value is not null).Select(each => each.Key)
            .OrderBy(pair => pair.To, StringComparer.Ordinal).ToList();
        if (moved.Count == 0) return [];
        var until = moved.Max(pair => _tried[pair]!.ModifiedAt);
        if (IsWholeFolder(moved)) return [Format("rename", to, from, until)];
        return moved.ConvertAll(pair => Format(
            before.ContainsKey(pair.To) && !Replaces(pair) ? "copy" : "rename", pair.To, pair.From.Path, until));
    }

    // Renaming the folder back is exact only if it contained nothing but the renamed files.
    private bool IsWholeFolder(List<CopyPair> moved)
    {
        var isNested = from.StartsWith(to, StringComparison.Ordinal) || to.StartsWith(from, StringComparison.Ordinal);
        return to.EndsWith('/') && !isNested && moved.Count(Replaces) == before.Count && moved.TrueForAll(
            pair => pair.From.Path.StartsWith(from, StringComparison.Ordinal)
                && pair.To == to + pair.From.Path[from.Length..]);
    }

    // A rename renews an original's time, so everything that has arrived since is newer.
    private string Format(string verb, string source, string target, DateTimeOffset until) =>
        $"{PrintedCommand.Format(call, verb, ("--until", TimeText.Format(until)))} "
        + $"{OriginalsConnection.ExactNames.Name} -- {PrintedCommand.Quote(source)} {PrintedCommand.Quote(target)}";
}
