using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Lets <c>Assets/library.js</c> set the focus and the scroll position after rendering a view.</summary>
public sealed class LibraryPosition() : ScriptComponent("library")
{
    private LibraryView? _shown;

    [Parameter, EditorRequired] public LibraryView View { get; set; } = null!;

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (View == _shown) return;
        var hasMoved = _shown is not null && (_shown.Folder, _shown.Page) != (View.Folder, View.Page);
        _shown = View;
        try
        {
            await CallAsync<object?>("arrive", hasMoved);
        }
        catch (JSDisconnectedException)
        {
            // The tab was closed.
        }
    }
}
