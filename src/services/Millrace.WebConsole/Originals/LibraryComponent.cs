using Microsoft.AspNetCore.Components;
using Millrace.Client;
using Millrace.WebConsole.Widgets;
using MudBlazor;

namespace Millrace.WebConsole.Originals;

/// <summary>The base class of the pages that delete, erase or restore originals.</summary>
public abstract class LibraryComponent : ConsoleComponent
{
    private const int CountMax = 10_000;

    [Inject] private protected UndoState Undo { get; set; } = null!;

    [Inject] private protected LibraryHistory History { get; set; } = null!;

    [Inject] private protected ErasureTracker Tracker { get; set; } = null!;

    private protected Library Library => new(Session.Edge, Time, Closing);

    /// <summary>Deletes originals and folders if the user confirms. Returns whether the user did.</summary>
    /// <param name="subject">Describes the paths, for example <c>the folder “shoes”</c>.</param>
    protected async Task<bool> ConfirmAndDeleteAsync(string title, string subject, IReadOnlyList<string> paths)
    {
        if (await ConfirmDeletionAsync(title, subject, paths) is not { } keep) return false;
        Undo.Last = null;
        await RunAsync(() => keep > 0 ? DeleteWithUndoAsync(subject, paths) : DeleteForeverAsync(subject, paths));
        return true;
    }

    /// <summary>Moves originals and folders, and offers to undo that.</summary>
    /// <param name="target">The folder to name in the summary of several files.</param>
    /// <returns>The moves that have happened.</returns>
    private protected async Task<IReadOnlyList<Move>> MoveAsync(
        IEnumerable<(string From, string To)> requested, string target)
    {
        IReadOnlyList<Move> moves = [];
        await RunAsync(async () =>
        {
            (var outcome, moves) = await Library.MoveAsync(requested);
            if (!outcome.IsComplete) Snackbar.Add(outcome.DescribeSkipped(), Severity.Error);
            if (moves.Count > 0) Undo.Last = OfferUndo(moves, target);
        });
        return moves;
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

    /// <summary>Tells the user how many originals were restored or moved back, and which were not.</summary>
    private protected void Report(BatchOutcome outcome)
    {
        if (outcome.Changed > 0) Snackbar.Add(outcome.DescribeChanged(), Severity.Success);
        if (!outcome.IsComplete) Snackbar.Add(outcome.DescribeSkipped(), Severity.Error);
        else if (outcome.Changed == 0) Snackbar.Add("The trash has nothing left to restore.", Severity.Info);
    }

    private UndoOffer OfferUndo(IReadOnlyList<Move> moves, string target)
    {
        var summary = $"Moved {Format.Count(moves.Count, "original")} to {(target is "" ? "the top level" : target)}.";
        var offer = new UndoOffer(summary, library => library.UndoMovesAsync(moves));
        if (moves is not [var (from, to)]) return offer;
        var isAfterReplacement = Undo.Last is { PreviousPath: null } last && last.Path == from;
        return offer with
        {
            Summary = $"Moved “{from}” to “{to.Path}”.",
            Path = to.Path,
            PreviousPath = from,
            Previous = isAfterReplacement ? Undo.Last : null,
        };
    }

    // Asks again while more would be lost than the user has confirmed. Returns the trash's period, or null to cancel.
    private async Task<long?> ConfirmDeletionAsync(string title, string subject, IReadOnlyList<string> paths)
    {
        (HashSet<string> Files, long Keep)? confirmed = null;
        while (true)
        {
            var (files, keep) = (new HashSet<string>(), 0L);
            if (!await RunAsync(async () => (files, keep) = await MeasureAsync(paths))) return null;
            if (confirmed is var (known, knownKeep) && files.IsSubsetOf(known) && keep >= knownKeep) return keep;
            var count = files.Count;
            var warning = confirmed is null ? "" : "Something has changed in the meantime, so nothing was deleted. ";
            var content = count > CountMax ? $"more than {Format.Count(CountMax)} originals" : CountOriginals(count);
            var text = $"{warning}This deletes {Describe(subject, paths, content)}. {DescribeConsequences(keep)}";
            if (!await ConfirmAsync(title, text, "Delete")) return null;
            confirmed = (files, keep);
        }
    }

    private async Task<(HashSet<string> Files, long Keep)> MeasureAsync(IReadOnlyList<string> paths)
    {
        var keep = (await Library.Trash.FindLatestAsync())?.KeepSeconds ?? 0;
        return (await Library.ListPathsAsync(paths.Where(OriginalPaths.IsFolder), CountMax + 1), keep);
    }

    private static string CountOriginals(int count) => Format.Count(count, "original");

    private static string Describe(string subject, IReadOnlyList<string> paths, string content) =>
        paths.Any(OriginalPaths.IsFolder) ? $"{subject} with {content}" : subject;

    private static string DescribeConsequences(long keep) => "The URLs will stop working. " + (keep > 0
        ? $"The trash keeps deleted originals for {Trash.DescribePeriod(keep)}."
        : $"The trash is off, so this cannot be undone. {ErasureText.JobsRemain}");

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
        Undo.Last = new(summary, async library => BatchOutcome.From(await library.Trash.RestoreAllAsync(filters)))
        {
            ExpiresAt = newest.ExpiresAt - Time.GetElapsedTime(started),
        };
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
        var inFolders = outcome.Changed - paths.Count(path => !OriginalPaths.IsFolder(path));
        if (outcome.IsComplete) return $"Deleted {Describe(subject, paths, CountOriginals(inFolders))}.";
        Snackbar.Add(outcome.DescribeSkipped(), Severity.Error);
        return outcome.Changed == 0 ? null : outcome.DescribeChanged();
    }
}
