using Microsoft.AspNetCore.Components;
using Millrace.Client;
using Millrace.WebConsole.Widgets;
using MudBlazor;

namespace Millrace.WebConsole.Originals;

/// <summary>The base class of the pages that delete, erase or restore originals.</summary>
public abstract class LibraryComponent : ConsoleComponent
{
    [Inject] private protected UndoState Undo { get; set; } = null!;

    [Inject] private protected LibraryHistory History { get; set; } = null!;

    [Inject] private protected ErasureTracker Tracker { get; set; } = null!;

    private protected Library Library => new(Session.Edge, Time, Closing);

    /// <summary>Deletes originals and folders if the user confirms. Returns whether the user did.</summary>
    /// <param name="subject">Describes the paths, for example <c>2 originals</c>.</param>
    protected async Task<bool> ConfirmAndDeleteAsync(string title, string subject, IReadOnlyList<string> paths)
    {
        TrashPageDto? trash = null;
        if (!await RunAsync(async () => trash = await Library.Trash.FindLatestAsync())) return false;
        var keep = trash?.KeepSeconds ?? 0;
        var text = $"This deletes {subject}. The URLs will stop working. " + (keep > 0
            ? $"The trash keeps deleted originals for {Trash.DescribePeriod(keep)}."
            : $"The trash is off, so this cannot be undone. {ErasureText.JobsRemain}");
        if (!await ConfirmAsync(title, text, "Delete")) return false;
        Undo.Last = null;
        if (keep > 0) await RunAsync(() => DeleteWithUndoAsync(subject, paths));
        else await RunAsync(() => DeleteForeverAsync(subject, paths));
        return true;
    }

    /// <summary>Shows what erasing an original or a folder would remove, and erases it if the user confirms.</summary>
    /// <param name="onConfirmed">Called before the erasure starts.</param>
    protected async Task ConfirmAndEraseAsync(string path, Action? onConfirmed = null)
    {
        var dialog = await Dialogs.ShowAsync<EraseDialog>(
            "Erase permanently?", new DialogParameters<EraseDialog> { { d => d.Path, path } });
        if (await GetAnswerAsync(dialog) is not true) return;
        Undo.Last = null;
        onConfirmed?.Invoke();
        StateHasChanged();
        await Tracker.EraseAsync(path);
    }

    /// <summary>Tells the user how many originals were restored, and which were not.</summary>
    protected void Report(RestoreResult result)
    {
        if (result.Restored > 0)
            Snackbar.Add($"Restored {Format.Count(result.Restored, "original")}.", Severity.Success);
        else if (result.Skipped.Count == 0)
            Snackbar.Add("The trash has nothing left to restore.", Severity.Info);
        foreach (var group in result.Skipped.GroupBy(entry => entry.Code))
        {
            var advice = group.Key switch
            {
                Trash.PathInUse => "Other images have these paths. To replace one, restore its entry in the trash.",
                "storage-limit-exceeded" => "The plan's storage limit is reached. Delete other originals first.",
                "trash-entry-evicted" => "The trash no longer has the files. They can only come from a backup.",
                _ => $"The error is {group.Key}.",
            };
            Snackbar.Add($"Did not restore {DescribeSkipped([.. group])}. {advice}", Severity.Error);
        }
    }

    protected static string DescribeSkipped(IReadOnlyList<SkippedEntry> entries) =>
        Format.Abbreviate([.. entries.Select(entry => entry.Path ?? "older entries")]);

    // The period of the deletion is read from the trash, because the console's clock can differ from the edge's.
    private async Task DeleteWithUndoAsync(string subject, IReadOnlyList<string> paths)
    {
        var (trash, started) = (Library.Trash, Time.GetTimestamp());
        var since = (await trash.ListAsync(new(), 1)).Entries is [var previous]
            ? previous.DeletedAt.AddMilliseconds(1)
            : DateTimeOffset.UnixEpoch;

        if (await DeleteAsync(subject, paths) is not { } summary) return;
        if ((await trash.ListAsync(new() { Since = since }, 1)).Entries is not [var newest])
        {
            Snackbar.Add($"{summary} The trash has nothing to restore.", Severity.Success);
            return;
        }
        List<TrashFilter> filters =
            [.. paths.Select(path => new TrashFilter { Prefix = path, Since = since, Until = newest.DeletedAt })];
        Undo.Last = new(
            summary, newest.ExpiresAt - Time.GetElapsedTime(started),
            library => library.Trash.RestoreAllAsync(filters));
    }

    private async Task DeleteForeverAsync(string subject, IReadOnlyList<string> paths)
    {
        if (await DeleteAsync(subject, paths) is { } summary)
            Snackbar.Add($"{summary} {ErasureText.JobsRemain}", Severity.Success);
    }

    // Shows what was not deleted. Returns a sentence about the rest, or null if nothing was deleted.
    private async Task<string?> DeleteAsync(string subject, IReadOnlyList<string> paths)
    {
        var outcome = await Library.DeleteAsync(paths);
        if (outcome.IsComplete) return $"Deleted {subject}.";
        Snackbar.Add(outcome.DescribeSkipped(), Severity.Error);
        return outcome.Changed == 0 ? null : $"Deleted {Format.Count(outcome.Changed, "original")}.";
    }
}
