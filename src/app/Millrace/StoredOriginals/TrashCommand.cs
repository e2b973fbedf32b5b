using System.CommandLine;
using System.Net;
using System.Text.Json;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Core.Originals;
using Millrace.Hosting;
using Millrace.Originals;
using static Millrace.StoredOriginals.OriginalsConnection;
using static Millrace.StoredOriginals.TrashOptions;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals trash</c> commands.</summary>
internal static class TrashCommand
{
    private static readonly Argument<TimeSpan?> Period = new("period")
    {
        Description = "New period, such as 30m, 24h or 7d, up to 30d. It also applies to existing entries, and 0s "
            + "turns the trash off.",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = TimeText.ParsePeriod,
    };

    public static Command Create() => new("trash", "Manages the originals that were deleted or replaced.")
    {
        Complete(
            new("list", "Lists the entries of the trash, newest first.")
            {
                Prefix, Since, Until, OriginalsConnection.Limit, OriginalsConnection.Json,
            },
            ListAsync),
        TrashRestoreCommand.Create(),
        Complete(
            new("empty", "Permanently deletes all entries of the trash, or the selected ones.")
            {
                Prefix, Since, Until, DeletionGuard.Yes, OriginalsConnection.DryRun,
            },
            EmptyAsync),
        Complete(
            new("keep", "Shows or sets how long the trash keeps its entries.") { Period, DeletionGuard.Yes },
            KeepAsync),
    };

    private static async Task<int> ListAsync(OriginalsConnection call)
    {
        var limit = call.Parsed.GetValue(OriginalsConnection.Limit);
        var entries = await call.Originals.Trash.ListAsync(GetFilter(call.Parsed), call.Cancel).Take(limit + 1)
            .ToListAsync(call.Cancel);
        JsonOutput.WriteList(
            [.. entries.Take(limit).Select(entry => JsonSerializer.SerializeToNode(entry, JsonSerializerOptions.Web))],
            ["original.path", "original.bytes", "reason", "deletedAt", "expiresAt", "id"],
            call.Parsed.GetValue(OriginalsConnection.Json), isTruncated: entries.Count > limit);
        return ExitCode.Done;
    }

    private static async Task<int> EmptyAsync(OriginalsConnection call)
    {
        // An unset variable in "$FOLDER/" must not select the whole trash.
        if (call.Parsed.GetValue(Prefix)?.Trim('/') is "")
            throw new UsageException("--prefix names no folder. To empty the whole trash, omit it.");
        var filter = GetFilter(call.Parsed);

        // The trash compares composed paths.
        var paths = call.Originals.Trash.ListAsync(filter, call.Cancel)
            .Select(entry => OriginalPath.Normalize(entry.Original.Path));
        await PrefixGuard.CheckAsync(call, OriginalPath.Normalize(filter.Prefix), paths);
        if (call.IsDryRun)
        {
            await foreach (var entry in call.Originals.Trash.ListAsync(filter, call.Cancel))
                call.PrintIfDryRun("delete", entry.Original.Path);
            return ExitCode.Done;
        }
        if (DeletionGuard.CanAsk(call) && await DescribeLossAsync(call, filter) is { } loss)
            await DeletionGuard.ConfirmAsync(call, loss);
        var deleted = await call.Retrying.Trash.EmptyAsync(filter, call.Cancel);
        Console.Out.WriteLine($"Permanently deleted {deleted} entries of the trash.");
        return ExitCode.Done;
    }

    private static async Task<int> KeepAsync(OriginalsConnection call)
    {
        if (call.Parsed.GetValue(Period) is { } period)
        {
            if (period > OriginalTrash.KeepMax)
                return ServerConnection.Reject($"The period can be at most {TimeText.Format(OriginalTrash.KeepMax)}.");
            await ConfirmPeriodAsync(call, period);
            await call.Originals.Trash.SetKeepAsync(period, call.Cancel);
            if (period > TimeSpan.Zero && period < TimeSpan.FromHours(1))
                Console.Error.WriteLine("millrace: warning: entries now expire within an hour. Write days as in 30d.");
        }
        else
        {
            period = (await call.Originals.Trash.GetStatusAsync(call.Cancel)).Keep;
        }
        Console.Out.WriteLine(TimeText.Format(period));
        return ExitCode.Done;
    }

    // Unlike 'empty', this command does not say that it deletes, so a script must confirm it too.
    private static async Task ConfirmPeriodAsync(OriginalsConnection call, TimeSpan period)
    {
        if (call.Parsed.GetValue(DeletionGuard.Yes) || period == OriginalTrash.KeepMax) return;

        // A trash that is turned off also loses the entries that are in the future of this computer's clock.
        DateTimeOffset? until = period == TimeSpan.Zero ? null : TimeProvider.System.GetUtcNow() - period;
        if (await DescribeLossAsync(call, new() { Until = until }) is not { } loss) return;
        if (!DeletionGuard.CanAsk(call))
            throw new RequestRejectedException($"{loss} Nothing was changed. To confirm this, add --yes.");
        await DeletionGuard.ConfirmAsync(call, loss);
    }

    // Returns null if no entry is selected.
    private static async Task<string?> DescribeLossAsync(OriginalsConnection call, TrashFilter lost)
    {
        try
        {
            var count = await call.Originals.Trash.ListAsync(lost, call.Cancel).CountAsync(call.Cancel);
            return count == 0 ? null : $"{count} entries of the trash would be deleted permanently.";
        }
        catch (MillraceException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return "The API key cannot count the entries of the trash that would be deleted permanently.";
        }
    }
}
