using System.Globalization;
using Microsoft.AspNetCore.WebUtilities;
using Millrace.Client;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>
/// Lists, restores and empties a tenant's trash. Every method throws <see cref="ApiException"/> at the first failure,
/// and the changes before it remain.
/// </summary>
internal sealed class Trash(LibraryRequests requests)
{
    /// <summary>The error code of a restoration whose path has another original.</summary>
    public const string PathInUse = "precondition-failed";

    private const int PageSize = 1_000;

    public static string DescribePeriod(long seconds) => seconds == 0 ? "Off" : Format.ExactPeriod(seconds);

    /// <summary>Returns one page, newest first. It is shorter than the limit only if it is the last page.</summary>
    public async Task<TrashPageDto> ListAsync(TrashFilter filter, int limit, string? cursor = null)
    {
        List<TrashEntryDto> found = [];
        while (true)
        {
            var page = await requests.GetAsync<TrashPageDto>(QueryHelpers.AddQueryString(
                FormattableString.Invariant($"v1/originals:trash?limit={limit - found.Count}"),
                new Dictionary<string, string?>
                {
                    ["prefix"] = filter.Prefix,
                    ["since"] = filter.Since?.ToString("O", CultureInfo.InvariantCulture),
                    ["until"] = filter.Until?.ToString("O", CultureInfo.InvariantCulture),
                    ["cursor"] = cursor,
                }));
            found.AddRange(page.Entries);
            if (page.Next is null || found.Count == limit) return page with { Entries = found };
            cursor = page.Next;
        }
    }

    /// <summary>Returns the period and the newest entry, or null if the edge's release has no trash.</summary>
    public async Task<TrashPageDto?> FindLatestAsync()
    {
        try
        {
            return await ListAsync(new(), 1);
        }
        catch (ApiException error) when (error.Status == 404)
        {
            return null;
        }
    }

    /// <summary>Returns a sentence about what happens to a file that is replaced now.</summary>
    public async Task<string> DescribeReplacementAsync() => await FindLatestAsync() is { KeepSeconds: > 0 and var keep }
        ? $"The trash keeps the previous file for {DescribePeriod(keep)}."
        : "The trash is off, so this cannot be undone.";

    /// <summary>Returns the entries that hold the previous files of replacements, newest first.</summary>
    public async Task<List<TrashEntryDto>> FindPreviousAsync(IReadOnlyList<Replacement> replacements)
    {
        var missing = replacements.Select(each => (each.Path, each.PreviousSha256)).ToHashSet();
        var filter = new TrashFilter { Prefix = replacements is [var only] ? only.Path : "" };
        var (found, cursor) = (new List<TrashEntryDto>(), (string?)null);
        do
        {
            var page = await ListAsync(filter, PageSize, cursor);
            found.AddRange(page.Entries.Where(entry => missing.Remove((entry.Original.Path, entry.Original.Sha256))));
            cursor = page.Next;
        }
        while (cursor is not null && missing.Count > 0);
        return found;
    }

    /// <summary>Restores an entry. Returns null if its path has another original that may not be replaced.</summary>
    public async Task<OriginalDto?> TryRestoreAsync(TrashEntryDto entry, bool overwrite)
    {
        try
        {
            return await requests.PostAsync<OriginalDto>("restore", new { entry.Id, entry.Original.Path, overwrite });
        }
        catch (ApiException error) when (error.Code == PathInUse && !overwrite)
        {
            return null;
        }
    }

    public async Task<RestoreResult> RestoreAllAsync(IEnumerable<TrashFilter> filters, bool overwrite = false)
    {
        var (restored, skipped) = (0L, new List<SkippedEntry>());
        foreach (var filter in filters)
        {
            string? cursor = null;
            do
            {
                var step = await requests.PostAsync<TrashRestorationDto>(
                    "restore-prefix", new { filter.Prefix, filter.Since, filter.Until, overwrite, cursor });
                skipped.AddRange(step.Skipped.Select(entry => new SkippedEntry(entry.Id, entry.Path, entry.Code)));
                (restored, cursor) = (restored + step.Restored, step.Next);
            }
            while (cursor is not null);
        }
        return new(restored, [.. skipped.DistinctBy(entry => entry.Path)]);
    }

    /// <summary>Deletes an entry permanently, and returns the number of deleted files.</summary>
    public async Task<long> DeleteAsync(TrashEntryDto entry)
    {
        var deletion = await requests.PostAsync<TrashDeletionDto>("empty-trash", new { entry.Id });
        if (deletion.Deleted > 0) return deletion.Deleted;
        throw new ApiException(
            404, null, $"Nothing was deleted, because {entry.Original.Path} was restored or deleted in the meantime.");
    }

    /// <summary>Deletes entries permanently, and returns their number.</summary>
    public async Task<long> EmptyAsync(TrashFilter filter)
    {
        var (deleted, cursor) = (0L, (string?)null);
        do
        {
            var body = new { filter.Prefix, filter.Since, filter.Until, cursor };
            var step = await requests.PostAsync<TrashDeletionDto>("empty-trash", body);
            (deleted, cursor) = (deleted + step.Deleted, step.Next);
        }
        while (cursor is not null);
        return deleted;
    }

    public Task<TrashSettingsDto> SetKeepAsync(long keepSeconds) =>
        requests.PostAsync<TrashSettingsDto>("configure-trash", new { keepSeconds });
}
