using System.CommandLine;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Convert;
using Millrace.Hosting;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals prepare</c> command. It counts the conversions before it starts any.</summary>
internal static class PrepareCommand
{
    private static readonly Argument<string[]> Entries = new("options")
    {
        Description = "Options of each image URL, such as pr:card or w:800/f:webp. At most 16.",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<string> Prefix = new("--prefix")
    {
        Description = "Prepare the originals whose path starts with this text. Use '' for all.",
        Required = true,
    };

    public static Command Create() => Complete(
        new("prepare", "Converts stored originals in the bulk lane, so that their image URLs are cache hits.")
        {
            Entries, Prefix, DeletionGuard.Yes, DryRun, Concurrency,
        },
        RunAsync);

    private static async Task<int> RunAsync(OriginalsConnection call)
    {
        var prefix = call.Parsed.GetRequiredValue(Prefix);
        var paths = await call.Retrying.ListAsync(prefix, call.Cancel).Select(each => each.Path)
            .ToListAsync(call.Cancel);
        if (paths.Count == 0) throw new RequestRejectedException($"No original's path starts with '{prefix}'.");
        var conversions = await CountAsync(call, paths);
        var cost = $"Preparing {Report.Count(paths.Count, "original")} needs "
            + $"{Report.Count(conversions, "conversion")}. Conversions are billed.";
        if (call.IsDryRun)
        {
            Console.Out.WriteLine(cost);
            return ExitCode.Done;
        }
        await ConfirmAsync(call, cost, conversions);
        var report = new Report(TimeProvider.System, paths.Count, "prepared") { IsTransfer = true };
        return await call.CreateRun(report).RunAsync(
            paths.ToAsyncEnumerable(), path => path,
            async (path, cancel) => AddResult(report, path, await PrepareAsync(call, path, dryRun: false, cancel)),
            call.Cancel);
    }

    private static async Task<long> CountAsync(OriginalsConnection call, List<string> paths)
    {
        var total = 0L;
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = call.Parsed.GetValue(Concurrency),
            CancellationToken = call.Cancel,
        };
        await Parallel.ForEachAsync(paths, parallel, async (path, cancel) =>
        {
            try
            {
                Interlocked.Add(ref total, (await PrepareAsync(call, path, dryRun: true, cancel)).Conversions);
            }
            catch (MillraceException exception) when (exception.Code == "original-not-found")
            {
                // The original has just been deleted, which the second pass reports.
            }
        });
        return total;
    }

    private static async Task ConfirmAsync(OriginalsConnection call, string cost, long conversions)
    {
        if (conversions == 0 || call.Parsed.GetValue(DeletionGuard.Yes)) Console.Error.WriteLine(cost);
        else if (DeletionGuard.CanAsk(call)) await DeletionGuard.ConfirmAsync(call, cost);
        else throw new RequestRejectedException($"{cost} To start them, add --yes. Nothing was converted.");
    }

    private static Task<Preparation> PrepareAsync(
        OriginalsConnection call, string path, bool dryRun, CancellationToken cancel) =>
        call.Retrying.PrepareAsync(path, call.Parsed.GetRequiredValue(Entries), dryRun, cancel);

    private static void AddResult(Report report, string path, Preparation result)
    {
        if (result.Prepared.FirstOrDefault(size => size.Problem is not null) is { } failed)
        {
            // Every other original would fail too.
            if (failed.Problem!.Code == "budget-exceeded") throw new RequestRejectedException(failed.Problem.Detail!);
            report.AddFailure(path, $"{failed.Options}: {failed.Problem.Detail}");
        }
        else if (result.Conversions == 0)
        {
            report.AddUnchanged();
        }
        else
        {
            report.AddSuccess(bytesIn: 0, bytesOut: 0);
        }
    }
}
