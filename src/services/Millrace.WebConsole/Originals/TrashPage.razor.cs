using System.Globalization;
using Microsoft.AspNetCore.Components;
using Millrace.Client;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;
using MudBlazor;

namespace Millrace.WebConsole.Originals;

/// <summary>Lists, restores, deletes and erases the originals in a tenant's trash, and sets its period.</summary>
public sealed partial class TrashPage
{
    private const int PageSize = 25;
    private const long Day = 86_400;
    private const string ReplaceWarning = "Replacing moves the current image to the trash.";
    private const string DeleteWarning = $"This cannot be undone. {ErasureText.JobsRemain}";

    private static readonly long[] Periods = [0, 3_600, Day, 7 * Day, 14 * Day, 30 * Day];

    // Blazor appends the seconds to the value of a time field.
    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ss", "yyyy-MM-dd'T'HH:mm"];

    private readonly CursorPages _pages = new();
    private Remote<TrashPageDto> _list = null!;
    private string? _folder;
    private string? _since;
    private string? _until;
    private long? _keepSeconds;

    [SupplyParameterFromQuery(Name = "folder")] public string? RequestedFolder { get; set; }

    // The fields have whole minutes, and the last minute is included.
    private TrashFilter Filter => new()
    {
        Prefix = OriginalPaths.ToFolder(_folder),
        Since = ParseTime(_since),
        Until = ParseTime(_until)?.AddMilliseconds(59_999),
    };

    private bool IsFiltered => Filter != new TrashFilter();

    private string Selection => IsFiltered ? "every file that matches the filters" : "every file in the trash";

    protected override void OnInitialized() => _folder = RequestedFolder;

    private static DateTimeOffset? ParseTime(string? text) => DateTimeOffset.TryParseExact(
        text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : null;

    // An ignored filter would select too much.
    private Task<TrashPageDto> LoadAsync(CancellationToken token) =>
        new[] { _since, _until }.Any(text => !string.IsNullOrEmpty(text) && ParseTime(text) is null)
            ? throw new ApiException(400, null, "Enter a time such as 2026-03-01 14:00, or clear the field.")
            : new Library(Session.Edge, Time, token).Trash.ListAsync(Filter, PageSize, _pages.Cursor);

    private Task RestoreAsync(TrashEntryDto entry) => ChangeAsync(async () =>
    {
        var restored = await Library.Trash.TryRestoreAsync(entry, overwrite: false);
        var text = $"Another image is stored at {entry.Original.Path}. {ReplaceWarning}";
        if (restored is null && await ConfirmAsync("Replace the current image?", text, "Replace"))
            restored = await Library.Trash.TryRestoreAsync(entry, overwrite: true);
        if (restored is not null) Snackbar.Add($"Restored {restored.Path}.", Severity.Success);
    });

    private async Task RestoreAllAsync()
    {
        var filter = Filter;
        var text = $"This restores {Selection}, and its URLs will work again. Each path gets its "
            + (filter.Since is null ? "last version." : $"version of {Format.Time(filter.Since)}.");
        if (await ConfirmAsync("Restore these files?", text, "Restore"))
            await ChangeAsync(async () => Report(BatchOutcome.From(await RestoreAllAsync(filter))));
    }

    // The API replaces several originals only with the versions of a given time.
    private async Task<RestoreResult> RestoreAllAsync(TrashFilter filter)
    {
        var first = await Library.Trash.RestoreAllAsync([filter]);
        var conflicts = first.Skipped.Where(entry => entry.Code == Trash.PathInUse).ToList();
        if (conflicts.Count == 0 || filter.Since is null) return first;
        var paths = Format.Abbreviate([.. conflicts.Select(entry => entry.Path!)]);
        var text = $"Other images are stored at {paths}. {ReplaceWarning}";
        if (!await ConfirmAsync("Replace the current images?", text, "Replace")) return first;
        var second = await Library.Trash.RestoreAllAsync([filter], overwrite: true);
        return second with { Restored = first.Restored + second.Restored };
    }

    private async Task DeleteAsync(TrashEntryDto entry)
    {
        var text = $"This deletes {entry.Original.Path} from the trash. {DeleteWarning}";
        if (await ConfirmAsync("Delete permanently?", text, "Delete"))
            await ChangeAsync(async () => ReportDeletion(await Library.Trash.DeleteAsync(entry)));
    }

    // The jobs and events of a file outlast its entry in the trash, so no list has to contain the path.
    private async Task ErasePathAsync()
    {
        const string Text = "Enter the path of a file, or that of a folder with a final slash. It can be in the "
            + "library, in the trash or deleted permanently. The next step shows what would be erased.";
        if (await PromptAsync("Review erasure", Text, "Path", OriginalPaths.ToFolder(_folder)) is { Length: > 0 } path)
            await ConfirmAndEraseAsync(path);
    }

    private void ReportDeletion(long count)
    {
        if (count == 0) throw ApiException.NoChange("the files have left the trash");
        var text = $"Deleted {Format.Count(count, "file")} from the trash. {ErasureText.JobsRemain}";
        Snackbar.Add(text, Severity.Success);
    }

    // Files that arrive while the dialog is open are kept.
    private async Task EmptyAsync()
    {
        var (filter, text) = (Filter, $"This deletes {Selection}. {DeleteWarning}");
        TrashPageDto? page = null;
        await RunAsync(async () => page = await Library.Trash.ListAsync(filter, 1));
        if (page?.Entries is not [var newest] || !await ConfirmAsync("Delete permanently?", text, "Delete")) return;
        var confirmed = filter with { Until = newest.DeletedAt };
        await ChangeAsync(async () => ReportDeletion(await Library.Trash.EmptyAsync(confirmed)));
    }

    // The period is read again, because someone else can have extended it since the page was loaded.
    private async Task SetKeepAsync()
    {
        if (_keepSeconds is not { } seconds) return;
        var current = 0L;
        if (!await RunAsync(async () => current = (await Library.Trash.ListAsync(new(), 1)).KeepSeconds)) return;
        var text = seconds == 0
            ? "This deletes every file in the trash, and later deletions cannot be undone."
            : $"Files that have been in the trash for more than {Trash.DescribePeriod(seconds)} are deleted now.";
        text += " " + ErasureText.JobsRemain;
        if (seconds >= current || await ConfirmAsync("Shorten the period?", text, "Shorten"))
            await ChangeAsync(async () => ReportPeriod((await Library.Trash.SetKeepAsync(seconds)).KeepSeconds));
        _keepSeconds = null;
    }

    private void ReportPeriod(long seconds) => Snackbar.Add(
        seconds == 0 ? "The trash is off." : $"The trash keeps files for {Trash.DescribePeriod(seconds)}.",
        Severity.Success);

    // The change can make the last deletion's offer to undo it outdated.
    private async Task ChangeAsync(Func<Task> change)
    {
        Undo.Last = null;
        await RunAsync(change);
        await _list.ReloadAsync();
    }
}
