using System.CommandLine;
using System.Text;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Hosting;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>
/// The <c>millrace originals copy</c> and <c>rename</c> commands. No new path is also a source, so running one again
/// resumes it.
/// </summary>
internal static class CopyCommands
{
    private static readonly Argument<string> From =
        new("from") { Description = "Path of an original, or of a folder if it ends in a slash." };

    private static readonly Argument<string> To = new("to")
    {
        Description = "New path. If it ends in a slash, it names the folder to put the files in. If that folder is "
            + "inside the source folder, the originals that are already in it are left alone.",
    };

    private static readonly Option<bool> Overwrite =
        new("--overwrite") { Description = "Replace originals that exist at the new paths." };

    private static readonly Option<DateTimeOffset?> Until = new("--until")
    {
        Description = "Leave alone the originals that were uploaded or got their path after this time. A printed undo "
            + "uses this option.",
        CustomParser = TimeText.ParseTime,
    };

    public static Command CreateCopy() => Create("copy", "Copies an original or a folder on the server.", moves: false);

    public static Command CreateRename() =>
        Create("rename", "Gives an original or a folder another path. The old URLs stop working.", moves: true);

    private static Command Create(string name, string description, bool moves) => Complete(
        new(name, description) { From, To, Overwrite, Until, ExactNames, Concurrency }, call => RunAsync(call, moves));

    private static async Task<int> RunAsync(OriginalsConnection call, bool moves)
    {
        var (from, to) = (call.Parsed.GetRequiredValue(From), call.Parsed.GetRequiredValue(To));
        var pairs = await SelectPairsAsync(call, from, to);
        if (pairs.Count == 0 && !from.EndsWith('/'))
        {
            Console.Error.WriteLine($"'{from}' was left alone, because it is newer than {Until.Name}.");
            return ExitCode.Done;
        }
        var sources = pairs.CountBy(pair => call.Names.Normalize(pair.To)).ToDictionary();
        var undo = call.Parsed.GetValue(Overwrite) ? await StartUndoAsync(call, from, to, pairs) : null;
        var result = await SyncRun.TransferAsync(
            call, pairs, pair => pair.From.Path, moves ? "renamed" : "copied", async (pair, cancel) =>
            {
                if (sources[call.Names.Normalize(pair.To)] > 1) throw new InvalidDataException(TwinError);
                undo?.Record(pair, result: null);
                var stored = await TransferAsync(call, pair, moves, cancel);
                undo?.Record(pair, stored);
                return stored?.Bytes;
            });
        if (undo is not null) await undo.PrintAsync(moves);
        return result;
    }

    private static async Task<List<CopyPair>> SelectPairsAsync(OriginalsConnection call, string from, string to)
    {
        var pairs = from.EndsWith('/')
            ? await ListPairsAsync(call, ToFolder(from), ToFolder(to))
            : [await FindPairAsync(call, from, to)];
        pairs.RemoveAll(pair => pair.From.ModifiedAt > call.Parsed.GetValue(Until));
        return pairs;
    }

    private static Task<OverwriteUndo> StartUndoAsync(
        OriginalsConnection call, string from, string to, List<CopyPair> pairs) => from.EndsWith('/')
        ? OverwriteUndo.StartAsync(call, ToFolder(from), ToFolder(to), pairs)
        : OverwriteUndo.StartAsync(call, pairs[0].From.Path, pairs[0].To, pairs);

    /// <returns>Null if the copy exists already.</returns>
    private static async Task<Original?> TransferAsync(
        OriginalsConnection call, CopyPair pair, bool moves, CancellationToken cancel)
    {
        var overwrite = call.Parsed.GetValue(Overwrite);
        try
        {
            return moves
                ? await call.Retrying.MoveAsync(pair.From.Path, pair.To, overwrite, cancel)
                : await call.Retrying.CopyAsync(pair.From.Path, pair.To, new() { Overwrite = overwrite }, cancel);
        }
        catch (MillraceException exception) when (exception.Code == "precondition-failed" && !overwrite)
        {
            return !moves && IsCopy(await call.Retrying.FindAsync(pair.To, cancel), pair.From)
                ? null
                : throw new InvalidDataException($"'{pair.To}' already exists. To replace it, add --overwrite.");
        }
    }

    private static bool IsCopy(Original? target, Original source) =>
        target?.Sha256 == source.Sha256 && (source.FocalPoint is null || target.FocalPoint == source.FocalPoint);

    private static async Task<CopyPair> FindPairAsync(OriginalsConnection call, string from, string to)
    {
        var source = await call.Names.FindAsync(Check(from)) ?? throw new RequestRejectedException(
            $"No original has the path '{from}'. If it is a folder, end it with a slash.");
        var path = to.EndsWith('/') ? ToFolder(to) + from.Split('/')[^1] : Check(to);
        var known = await call.Names.ResolveAsync(path) ?? path;

        // Renaming a decomposed path to itself composes it.
        return new(source, known == source.Path ? call.Names.Normalize(path) : known);
    }

    private static async Task<List<CopyPair>> ListPairsAsync(OriginalsConnection call, string from, string to)
    {
        var (source, target) = (call.Names.Normalize(from), call.Names.Normalize(to));
        if (source == target)
        {
            throw new UsageException(
                "Both folders are the same. To change only the Unicode form, add --exact-names.");
        }
        var stored = await call.Names.ListAsync(from);
        if (stored.Count == 0) throw new RequestRejectedException($"The folder '/{from}' has no originals.");
        if (IsIn(target, source))
        {
            stored.RemoveAll(each => IsIn(call.Names.Normalize(each.Original.Path), target));
        }
        else if (stored.Find(each => IsIn(target + call.Names.Normalize(each.Name), source)).Original is { } nested)
        {
            throw new UsageException($"'{nested.Path}' would end up in '{from}' again, so an interrupted run "
                + "could not be resumed. Use two steps, through a new folder.");
        }
        var existing = (Ascii.IsValid(to) && stored.TrueForAll(each => Ascii.IsValid(each.Name))
            ? []
            : await call.Names.ListAsync(to)).ToLookup(each => call.Names.Normalize(each.Name), each => each.Original);
        return stored.ConvertAll(each => new CopyPair(
            each.Original,
            call.Names.Choose(existing[call.Names.Normalize(each.Name)], to + each.Name)?.Path
                ?? call.Names.Normalize(to + each.Name)));

        static bool IsIn(string path, string folder) => path.StartsWith(folder, StringComparison.Ordinal);
    }
}
