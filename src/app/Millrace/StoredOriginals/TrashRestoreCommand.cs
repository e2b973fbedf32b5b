using System.CommandLine;
using System.Net;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Hosting;
using Millrace.Originals;
using static Millrace.StoredOriginals.OriginalsConnection;
using static Millrace.StoredOriginals.TrashOptions;
using SkippedEntryDto = Millrace.Core.Api.SkippedEntryDto;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals trash restore</c> command.</summary>
internal static class TrashRestoreCommand
{
    private const string Conflict = "precondition-failed";
    private const string ConflictText = "Another file has this path. To move it to the trash, add --overwrite.";

    private static readonly Argument<string?> StoredPath = new("path")
    {
        Description = "Path whose newest entry to restore, or a folder if it ends in a slash. Each original in a "
            + "folder gets the version that it had at --since, or else its last version.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Id = new("--id") { Description = "ID of the one entry to restore." };

    private static readonly Option<string?> To =
        new("--to") { Description = "Path to restore one entry to. Default: its own path." };

    private static readonly Option<bool> Overwrite = new("--overwrite")
    {
        Description = "Move other files that have the paths to the trash. For several originals, this needs --since.",
    };

    public static Command Create() => Complete(
        new("restore", "Restores one original, or those of a folder and a time range.")
        {
            StoredPath, Id, To, Prefix, Since, Until, Overwrite, OriginalsConnection.DryRun,
            OriginalsConnection.ExactNames,
        },
        RunAsync);

    private static Task<int> RunAsync(OriginalsConnection call)
    {
        var (path, filter) = (call.Parsed.GetValue(StoredPath), GetFilter(call.Parsed));
        var hasPrefix = call.Parsed.GetValue(Prefix) is not null;
        if (path is not null && hasPrefix) throw new UsageException("Specify either a path or --prefix.");
        if (call.Parsed.GetValue(Id) is not null || path?.EndsWith('/') == false)
            return RestoreOneAsync(call, path, filter);
        if (path is null && !hasPrefix && filter.Since is null)
            throw new UsageException("Specify a path, --id, --prefix or --since.");
        return RestoreAllAsync(
            call, path is null ? filter : filter with { Prefix = OriginalsConnection.ToFolder(path) });
    }

    private static async Task<int> RestoreOneAsync(OriginalsConnection call, string? path, TrashFilter filter)
    {
        var entry = await FindAsync(call, path is null ? null : OriginalsConnection.Check(path), filter);
        var target = call.Parsed.GetValue(To) is { } to
            ? await call.Names.ResolveAsync(OriginalsConnection.Check(to)) ?? to
            : entry.Original.Path;
        var overwrite = call.Parsed.GetValue(Overwrite);
        if (call.IsDryRun)
        {
            var current = overwrite ? null : await call.Originals.FindAsync(target, call.Cancel);
            return Preview(call, entry, target, current?.Sha256);
        }
        try
        {
            await call.Retrying.Trash.RestoreAsync(entry.Id, target, overwrite, call.Cancel);
        }
        catch (MillraceException exception) when (exception.Code == Conflict)
        {
            return ServerConnection.Reject($"{target}: {ConflictText} To keep both, use --to.");
        }
        Console.Out.WriteLine($"Restored {target}.");
        return ExitCode.Done;
    }

    private static async Task<TrashEntry> FindAsync(OriginalsConnection call, string? path, TrashFilter filter)
    {
        var (id, name) = (call.Parsed.GetValue(Id), path is null ? null : call.Names.Normalize(path));
        return await call.Originals.Trash.ListAsync(filter with { Prefix = path ?? filter.Prefix }, call.Cancel)
            .FirstOrDefaultAsync(
                entry => (id is null || entry.Id == id)
                    && (name is null || call.Names.Normalize(entry.Original.Path) == name),
                call.Cancel)
            ?? throw new RequestRejectedException(
                $"The trash has no such entry for '{id ?? path}'. It may have expired. To restore a folder, end it "
                + "with a slash. 'millrace originals trash list' shows the entries.");
    }

    private static async Task<int> RestoreAllAsync(OriginalsConnection call, TrashFilter filter)
    {
        var overwrite = call.Parsed.GetValue(Overwrite);
        if (call.Parsed.GetValue(To) is not null)
            throw new UsageException("--to applies only to one original. Restore the folder, then rename it.");
        if (overwrite && filter.Since is null)
            throw new UsageException("--overwrite needs --since, the time to which the originals return.");
        if (call.IsDryRun) return await PreviewAllAsync(call, filter, overwrite);
        var result = await call.Retrying.Trash.RestoreAllAsync(filter, overwrite, call.Cancel);
        foreach (var entry in result.Skipped)
            Console.Error.WriteLine($"{entry.Path ?? $"Entry {entry.Id}"}: {Describe(entry.Code, filter)}");
        Console.Out.WriteLine($"Restored {result.Restored} originals, and skipped {result.Skipped.Count}.");
        if (result is { Restored: 0, Skipped: [] }) return await ExplainNothingAsync(call, filter);
        return result.Skipped.Count == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    // A repeated restore has nothing left to do, but an undo that comes too late has failed.
    private static async Task<int> ExplainNothingAsync(OriginalsConnection call, TrashFilter filter)
    {
        if (filter.Until is { } until && until < TimeProvider.System.GetUtcNow() - await FindKeepAsync(call))
            return ServerConnection.Reject("The entries of that time have expired. Look for the files in a backup.");
        Console.Error.WriteLine("Nothing is left to restore. 'millrace originals trash list' shows the entries.");
        return ExitCode.Done;
    }

    private static async Task<TimeSpan> FindKeepAsync(OriginalsConnection call)
    {
        try
        {
            return (await call.Originals.Trash.GetStatusAsync(call.Cancel)).Keep;
        }
        catch (MillraceException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return OriginalTrash.KeepMax;
        }
    }

    private static async Task<int> PreviewAllAsync(OriginalsConnection call, TrashFilter filter, bool overwrite)
    {
        var entries = await call.Originals.Trash.ListAsync(filter, call.Cancel).ToListAsync(call.Cancel);
        if (filter.Since is not null) entries.Reverse();
        var folder = filter.Prefix[..(filter.Prefix.LastIndexOf('/') + 1)];
        var hashes = (overwrite ? [] : await call.Names.ListAsync(folder))
            .ToDictionary(each => each.Original.Path, each => each.Original.Sha256);
        return entries.DistinctBy(entry => entry.Original.Path)
            .Select(entry => Preview(call, entry, entry.Original.Path, hashes.GetValueOrDefault(entry.Original.Path)))
            .DefaultIfEmpty(ExitCode.Done).Max();
    }

    private static int Preview(OriginalsConnection call, TrashEntry entry, string target, string? currentHash)
    {
        if (currentHash is not null && currentHash != entry.Original.Sha256)
            return ServerConnection.Reject($"{target}: {ConflictText}");
        call.PrintIfDryRun("restore", target);
        return ExitCode.Done;
    }

    private static string Describe(string code, TrashFilter filter) => code switch
    {
        Conflict => ConflictText + (filter.Since is null ? " Also specify --since." : ""),
        "storage-limit-exceeded" => "The plan's storage limit is reached. Delete originals, or ask for a higher limit.",
        "original-corrupt" => "The file is damaged. Ask the operator to restore it from a backup.",
        "store-full" => "The server's disk is full. Empty other entries of the trash, or ask the operator for space.",
        SkippedEntryDto.Evicted => "The file was removed early, before the server was upgraded. Use a backup.",
        _ => $"The server rejected the entry with the error '{code}'.",
    };
}
