using System.Net;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Convert;
using Millrace.Core.Originals;

namespace Millrace.StoredOriginals;

/// <summary>Keeps a deletion of the folder <c>shoes</c> from also deleting <c>shoes-archive/</c>.</summary>
internal static class PrefixGuard
{
    /// <summary>Requires consent if a prefix names a folder and also matches something else.</summary>
    /// <param name="paths">The paths that the command would delete.</param>
    /// <exception cref="RequestRejectedException">The user has not agreed.</exception>
    public static async Task CheckAsync(OriginalsConnection call, string prefix, IAsyncEnumerable<string> paths)
    {
        if (prefix is "" or [.., '/'] || call.Parsed.GetValue(DeletionGuard.Yes)) return;
        if (await FindDoubtAsync(call, prefix, paths) is not { } doubt) return;
        var text = $"{doubt} To delete one folder, use --prefix {PrintedCommand.Quote(prefix + "/")}.";
        if (!DeletionGuard.CanAsk(call))
            throw new RequestRejectedException($"{text} To delete all matches, add --yes. Nothing was changed.");
        await DeletionGuard.ConfirmAsync(call, $"{text} All matches will be deleted.");
    }

    private static async Task<string?> FindDoubtAsync(
        OriginalsConnection call, string prefix, IAsyncEnumerable<string> paths)
    {
        try
        {
            if (!await IsFolderAsync(call, prefix + "/")) return null;
            var others = await paths
                .Select(path => path.IndexOf('/', prefix.Length) is >= 0 and var end ? path[..(end + 1)] : path)
                .Where(entry => entry != prefix + "/").Distinct().ToListAsync(call.Cancel);
            return others.Count == 0 ? null : $"The prefix also matches {Report.ListNames(others)}.";
        }
        catch (MillraceException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return "The API key cannot list the folders that the prefix matches.";
        }
    }

    // A folder that was deleted yesterday is still what today's command means. The trash compares composed paths.
    private static async Task<bool> IsFolderAsync(OriginalsConnection call, string folder) =>
        await call.Originals.ListAsync(folder, call.Cancel).AnyAsync(call.Cancel)
        || await call.Originals.Trash.ListAsync(new() { Prefix = OriginalPath.Normalize(folder) }, call.Cancel)
            .AnyAsync(call.Cancel);
}
