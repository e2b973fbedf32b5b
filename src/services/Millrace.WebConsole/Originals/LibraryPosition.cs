using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Lets <c>Assets/library.js</c> set the focus and the scroll position after rendering a view.</summary>
public sealed class LibraryPosition() : ScriptComponent("library")
{
    private LibraryView? _shown;
    private object? _entries;

    [Parameter, EditorRequired] public LibraryView View { get; set; } = null!;

    /// <summary>Identifies the entries, which are replaced after a change.</summary>
    [Parameter, EditorRequired] public object Entries { get; set; } = null!;

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        var isReloaded = View == _shown;
        if (isReloaded && ReferenceEquals(Entries, _entries)) return;
        var hasMoved = _shown is not null && (_shown.Folder, _shown.Page) != (View.Folder, View.Page);
        (_shown, _entries) = (View, Entries);
        try
        {
            await CallAsync<object?>(isReloaded ? "recoverFocus" : "arrive", hasMoved);
        }
        catch (JSDisconnectedException)
        {
            // The tab was closed.
        }
    }
}
