using Microsoft.AspNetCore.Components;

namespace Millrace.WebConsole.Originals;

/// <summary>Shows the progress and the results of the tab's erasures.</summary>
public sealed partial class ErasuresView
{
    private ElementReference _list;

    /// <summary>Called when an erasure has been accepted or has ended.</summary>
    [Parameter] public EventCallback OnChanged { get; set; }

    protected override void OnInitialized()
    {
        Tracker.Changed += StateHasChanged;
        Tracker.FilesChanged += Notify;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Tracker.Changed -= StateHasChanged;
            Tracker.FilesChanged -= Notify;
        }
        base.Dispose(disposing);
    }

    // The focus scrolls a new erasure into view, wherever its file was in the list.
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (Tracker.Erasures is not [var newest, ..] || newest == Tracker.Focused) return;
        Tracker.Focused = newest;
        await _list.FocusAsync();
    }

    private static string GetTitle(TrackedErasure erasure, string subject) => erasure switch
    {
        { Result: { } result } when ErasureText.IsNothing(result) => $"Nothing matches {subject}.",
        { Result.VersionsRemain: true } => $"The erasure of {subject} is complete, except for old versions.",
        { Result: not null } => $"The erasure of {subject} is complete.",
        { Error: not null } => $"The erasure of {subject} is not confirmed.",
        _ => $"Erasing {subject}…",
    };

    private static string GetDetails(TrackedErasure erasure) => erasure switch
    {
        { Result: { } result } when ErasureText.IsNothing(result) =>
            "Unless you have erased it before, check its spelling.",
        { Result: { } result } => $"Erased {string.Join(", ", ErasureText.ListCounts(result))}.",
        { Error: not null, Request.IsAccepted: true } => "The server has accepted it, but its progress is unknown.",
        { Error: not null } => "It may not have begun.",
        { Request: { IsAccepted: true, WaitingFor: { } waitingFor } } =>
            $"Waiting for {waitingFor}. If you close this tab, the server continues. To confirm the end in that case, "
            + "erase the path again.",
        _ => "Waiting for the server. Keep this tab open.",
    };

    private void Notify() => _ = OnChanged.InvokeAsync();

    // A double click must not start a second loop.
    private Task RetryAsync(TrackedErasure erasure) =>
        erasure.Error is null ? Task.CompletedTask : Tracker.FollowAsync(erasure);
}
