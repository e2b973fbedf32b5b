using System.CommandLine;
using Millrace.Connections;
using Millrace.Convert;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals copy</c> and <c>rename</c> commands.</summary>
internal static class CopyCommands
{
    private static readonly Argument<string> From =
        new("from") { Description = "Path of an original, or of a folder if it ends in a slash." };

    private static readonly Argument<string> To =
        new("to") { Description = "New path. If it ends in a slash, it names the folder to put the files in." };

    private static readonly Option<bool> Overwrite =
        new("--overwrite") { Description = "Replace originals that exist at the new paths." };

    public static Command CreateCopy() => Create("copy", "Copies an original or a folder on the server.", moves: false);

    public static Command CreateRename() =>
        Create("rename", "Gives an original or a folder another path. The old URLs stop working.", moves: true);

    private static Command Create(string name, string description, bool moves) =>
        Complete(new(name, description) { From, To, Overwrite, Concurrency }, call => RunAsync(call, moves));

    private static async Task<int> RunAsync(OriginalsConnection call, bool moves)
    {
        var pairs = await ListPairsAsync(call, call.Parsed.GetRequiredValue(From), call.Parsed.GetRequiredValue(To));
        var report = new Report(TimeProvider.System, pairs.Count, moves ? "renamed" : "copied") { IsTransfer = true };
        var overwrite = call.Parsed.GetValue(Overwrite);
        return await call.CreateRun(report).RunAsync(
            pairs.ToAsyncEnumerable(), pair => pair.From,
            async (pair, cancel) =>
            {
                var stored = moves
                    ? await call.Patient.MoveAsync(pair.From, pair.To, overwrite, cancel)
                    : await call.Patient.CopyAsync(pair.From, pair.To, new() { Overwrite = overwrite }, cancel);
                report.AddSuccess(stored.Bytes, 0);
            },
            call.Cancel);
    }

    private static async Task<List<(string From, string To)>> ListPairsAsync(
        OriginalsConnection call, string from, string to)
    {
        if (!from.EndsWith('/'))
        {
            _ = await call.Originals.FindAsync(Check(from), call.Cancel) ?? throw new RequestRejectedException(
                $"No original has the path '{from}'. If it is a folder, end it with a slash.");
            return [(from, to.EndsWith('/') ? ToFolder(to) + from.Split('/')[^1] : Check(to))];
        }
        var (source, target) = (ToFolder(from), ToFolder(to));
        var paths = await call.Originals.ListAsync(source, call.Cancel).Select(each => each.Path)
            .ToHashSetAsync(cancellationToken: call.Cancel);
        if (paths.Count == 0) throw new RequestRejectedException($"The folder '{from}' has no originals.");
        List<(string From, string To)> pairs = [.. paths.Select(path => (path, target + path[source.Length..]))];
        return pairs.Find(pair => paths.Contains(pair.To)).To is { } both
            ? throw new InvalidDataException($"'{both}' would be both read and replaced. Choose another folder.")
            : pairs;
    }
}
