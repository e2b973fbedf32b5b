using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Shows the queue of <c>Assets/uploads.js</c>, which also handles the buttons.</summary>
public sealed partial class UploadsView() : ScriptComponent("uploads")
{
    private static readonly TimeSpan NotificationInterval = TimeSpan.FromSeconds(5);

    private Queue? _queue;
    private string _trashNote = "";

    /// <summary>Called when files have been stored: every few seconds, and after the last one.</summary>
    [Parameter] public EventCallback OnStored { get; set; }

    [Inject] private UndoState Undo { get; set; } = null!;

    private Library Library => new(Session.Edge, Time, Closing);

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        try
        {
            if (firstRender) await WatchAsync();
        }
        catch (JSDisconnectedException)
        {
            // The tab was closed.
        }
    }

    private static string Describe(Queue queue) => string.Concat(
        queue.Remaining > 0 ? $" · {Format.Bytes(queue.BytesDone)} of {Format.Bytes(queue.Bytes)}" : "",
        queue.Skipped > 0 ? $" · {Format.Count(queue.Skipped)} skipped" : "",
        queue.IsRetrying ? " · The server is not responding. Retrying…" : "");

    private async Task WatchAsync()
    {
        var notifiedAt = Time.GetTimestamp();
        while (true)
        {
            _queue = await WaitForChangeAsync();
            StateHasChanged();
            if (_queue is { Remaining: 0, Replaced: > 0 }) await RunAsync(() => OfferUndoAsync(_queue.Replaced));
            var isDue = _queue.Remaining == 0 || Time.GetElapsedTime(notifiedAt) >= NotificationInterval;
            if (_queue.Stored == 0 || !isDue) continue;
            await OnStored.InvokeAsync();
            notifiedAt = Time.GetTimestamp();
        }
    }

    private async Task<Queue> WaitForChangeAsync()
    {
        var next = await CallAsync<Queue>("watch", _queue?.Version ?? 0);
        if (next.Conflicts <= (_queue?.Conflicts ?? 0)) return next;

        // An earlier note may be wrong by now, so it must not outlast a failure.
        _trashNote = "";
        await RunAsync(async () => _trashNote = await Library.Trash.DescribeReplacementAsync());
        return next;
    }

    // The script returns the list in parts, because the size of a message is limited.
    private async Task OfferUndoAsync(int count)
    {
        List<Replacement> replacements = [];
        while (replacements.Count < count && await ReadAsync(replacements.Count) is [_, ..] part)
            replacements.AddRange(part);
        Notify("forgetReplacements", replacements.Count);
        if (replacements.Count > 0) Undo.Last = await Library.OfferUndoAsync(replacements);

        Task<Replacement[]> ReadAsync(int start) => CallAsync<Replacement[]>("listReplacements", start);
    }

    /// <param name="FocalPoints">The number of conflicts whose original has a focal point.</param>
    /// <param name="Replaced">The number of replacements for which no undo has been offered yet.</param>
    /// <param name="Remaining">The number of files that are waiting or being sent.</param>
    /// <param name="ConflictPaths">The first paths that have another original.</param>
    /// <param name="Failures">The first failures.</param>
    private sealed record Queue(
        long Version, int Total, int Stored, int Skipped, int Remaining, int Conflicts, int Failed, long Bytes,
        long BytesDone, bool IsRetrying, IReadOnlyList<string> ConflictPaths, IReadOnlyList<Failure> Failures,
        int FocalPoints, int Replaced);

    private sealed record Failure(string Path, string Error);
}
