using System.CommandLine;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Convert;
using Millrace.Hosting;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals erase</c> command. It needs no scope other than that for deleting.</summary>
internal static class EraseCommand
{
    private static readonly Argument<string?> StoredPath =
        new("path") { Description = PathDescription, Arity = ArgumentArity.ZeroOrOne };

    private static readonly Option<string?> Prefix = new("--prefix")
    {
        Description = "Erase everything in this folder. It must end in a slash, as in sellers/42/.",
    };

    private static readonly Erasure Nothing = new(0, 0, 0, 0, 0);

    public static Command Create() => Complete(
        new("erase", "Permanently removes originals, with their trash, cached results, jobs and upload URLs.")
        {
            StoredPath, Prefix, DeletionGuard.Yes, DryRun,
        },
        call => (call.Parsed.GetValue(StoredPath), call.Parsed.GetValue(Prefix)) switch
        {
            ([.., '/'], null) => throw new UsageException("To erase a folder, specify it with --prefix."),
            ({ } path, null) => RunAsync(call, Check(path)),
            (null, [.., '/'] prefix) => RunAsync(call, Check(prefix[..^1]) + "/"),
            _ => throw new UsageException("Specify either a path, or a --prefix that ends in a slash."),
        });

    private static async Task<int> RunAsync(OriginalsConnection call, string selected)
    {
        if (call.IsDryRun)
        {
            Console.Out.WriteLine($"Would erase {await CountAsync(call, selected)}.");
            return ExitCode.Done;
        }
        if (!call.Parsed.GetValue(DeletionGuard.Yes)) await ConfirmAsync(call, selected);
        HashSet<string> reported = [];
        var erased = await EraseAsync(call, selected, new() { OnWait = ReportWait });
        if (erased == Nothing) await ExplainNothingAsync(call, selected);
        else Console.Out.WriteLine($"Erased {Describe(erased)}. The erasure of '{selected}' is complete.");
        return ExitCode.Done;

        void ReportWait(string waitingFor)
        {
            if (reported.Add(waitingFor)) Console.Error.WriteLine($"Waiting for {waitingFor}.");
        }
    }

    private static async Task ExplainNothingAsync(OriginalsConnection call, string selected)
    {
        var folder = selected + "/";
        if (!selected.EndsWith('/') && await EraseAsync(call, folder, new() { DryRun = true }) != Nothing)
            throw new UsageException($"Nothing was erased, because '{selected}' is a folder. Use --prefix {folder}.");
        Console.Out.WriteLine($"Nothing matches '{selected}'. Unless you have erased it before, check its spelling.");
    }

    private static async Task ConfirmAsync(OriginalsConnection call, string selected)
    {
        var consequence = $"Erasing '{selected}' permanently removes {await CountAsync(call, selected)}.";
        if (!DeletionGuard.CanAsk(call))
            throw new RequestRejectedException($"{consequence} To do that, add --yes. Nothing was changed.");
        await DeletionGuard.ConfirmAsync(call, consequence);
    }

    private static async Task<string> CountAsync(OriginalsConnection call, string selected) =>
        Describe(await EraseAsync(call, selected, new() { DryRun = true }));

    private static Task<Erasure> EraseAsync(OriginalsConnection call, string selected, EraseOptions options) =>
        selected.EndsWith('/')
            ? call.Originals.ErasePrefixAsync(selected, options, call.Cancel)
            : call.Originals.EraseAsync(selected, options, call.Cancel);

    private static string Describe(Erasure counts) =>
        $"{Report.Count(counts.Originals, "original")}, {Report.Count(counts.TrashEntries, "file")} in the trash, "
        + $"{Report.Count(counts.Jobs, "job")}, {Report.Count(counts.Events, "upload event")} and "
        + Report.Count(counts.Uploads, "unfinished upload");
}
