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
    private const string VersionsRemain = "The server's bucket is versioned, and keeps old versions of erased files. "
        + "They stay readable until a lifecycle rule or an operator deletes them.";

    private static readonly Argument<string?> StoredPath =
        new("path") { Description = PathDescription, Arity = ArgumentArity.ZeroOrOne };

    private static readonly Option<string?> Prefix = new("--prefix")
    {
        Description = "Erase everything in this folder. It must end in a slash, as in sellers/42/.",
    };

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
            var counts = await CountAsync(call, selected);
            Console.Out.WriteLine($"Would erase {Describe(counts)}.");
            if (counts.VersionsRemain) Console.Out.WriteLine(VersionsRemain);
            return ExitCode.Done;
        }
        if (!call.Parsed.GetValue(DeletionGuard.Yes)) await ConfirmAsync(call, selected);
        var progress = new ErasureProgress(Console.Error, TimeProvider.System);
        Erasure erased;
        try
        {
            erased = await EraseAsync(call, selected, new() { OnWait = progress.Show });
        }
        catch (OperationCanceledException) when (call.Cancel.IsCancellationRequested)
        {
            return ServerConnection.Reject(progress.IsAccepted
                ? "Interrupted. The erasure continues on the server. To confirm its end, run the same command again."
                : "Interrupted before the server responded. The erasure may not have begun. Run the command again.");
        }
        await PrintResultAsync(call, selected, erased);
        return ExitCode.Done;
    }

    private static async Task PrintResultAsync(OriginalsConnection call, string selected, Erasure erased)
    {
        var state = erased.VersionsRemain ? "complete, except for old versions" : "complete";
        if (IsNothing(erased)) await ExplainNothingAsync(call, selected);
        else Console.Out.WriteLine($"Erased {Describe(erased)}. The erasure of '{selected}' is {state}.");
        if (erased.VersionsRemain) Console.Out.WriteLine(VersionsRemain);
    }

    private static async Task ExplainNothingAsync(OriginalsConnection call, string selected)
    {
        var folder = selected + "/";
        if (!selected.EndsWith('/') && !IsNothing(await CountAsync(call, folder)))
            throw new UsageException($"Nothing was erased, because '{selected}' is a folder. Use --prefix {folder}.");
        Console.Out.WriteLine($"Nothing matches '{selected}'. Unless you have erased it before, check its spelling.");
    }

    private static async Task ConfirmAsync(OriginalsConnection call, string selected)
    {
        var consequence = $"Erasing '{selected}' permanently removes {Describe(await CountAsync(call, selected))}.";
        if (!DeletionGuard.CanAsk(call))
            throw new RequestRejectedException($"{consequence} To do that, add --yes. Nothing was changed.");
        await DeletionGuard.ConfirmAsync(call, consequence);
    }

    private static Task<Erasure> CountAsync(OriginalsConnection call, string selected) => EraseAsync(
        call, selected, new() { DryRun = true, OnWait = new ErasureProgress(Console.Error, TimeProvider.System).Show });

    private static Task<Erasure> EraseAsync(OriginalsConnection call, string selected, EraseOptions options) =>
        selected.EndsWith('/')
            ? call.Originals.ErasePrefixAsync(selected, options, call.Cancel)
            : call.Originals.EraseAsync(selected, options, call.Cancel);

    private static bool IsNothing(Erasure counts) => counts is (0, 0, 0, 0, 0);

    private static string Describe(Erasure counts) =>
        $"{Report.Count(counts.Originals, "original")}, {Report.Count(counts.TrashEntries, "file")} in the trash, "
        + $"{Report.Count(counts.Jobs, "job")}, {Report.Count(counts.Events, "upload event")} and "
        + Report.Count(counts.Uploads, "unfinished upload");
}
