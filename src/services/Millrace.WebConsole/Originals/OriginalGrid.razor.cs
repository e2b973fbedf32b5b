using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Shows one folder of a tenant's originals, or the results of a search, one page at a time.</summary>
public sealed partial class OriginalGrid
{
    // The searches that have not come back as a view yet. Showing one would undo what the user has typed since.
    private readonly HashSet<string> _requested = [];
    private Selection _selection = new();
    private Remote<Content> _content = null!;
    private (string Folder, string Search) _listed = ("", "");
    private Task<Listing>? _listing;
    private string _search = "";
    private bool _isRange;

    /// <summary>The number of entries on a page. It must divide <see cref="Listing.EntriesMax"/>.</summary>
    [Parameter] public int PageSize { get; set; } = 50;

    [Parameter, EditorRequired] public LibraryView View { get; set; } = null!;

    [Parameter] public EventCallback<LibraryView> ViewChanged { get; set; }

    /// <summary>The buttons for the selected originals and folders, or null if nothing can be selected.</summary>
    [Parameter] public RenderFragment<IReadOnlyList<string>>? SelectionActions { get; set; }

    /// <summary>Called with the path of the original that the user clicks.</summary>
    [Parameter] public EventCallback<string> OnChoose { get; set; }

    public Task ReloadAsync()
    {
        _listing = null;
        return _content.ReloadAsync();
    }

    public void ClearSelection() => _selection = new();

    protected override void OnParametersSet()
    {
        if ((View.Folder, View.Search) == _listed) return;
        (_listed, _listing) = ((View.Folder, View.Search), null);
        if (!_requested.Remove(View.Search)) _search = View.Search;
        ClearSelection();
    }

    private static string Summarize(OriginalPageDto list) =>
        $"The library has {Format.Count(list.StoredCount, "original")}, {Format.Bytes(list.StoredBytes)}"
        + (list.StoredBytesMax is { } max ? $" of {Format.ExactBytes(max)}" : "");

    private string DescribeRange(Content content)
    {
        var before = (content.View.Page - 1) * PageSize;
        return $"{Format.Count(before + 1)}–{Format.Count(before + content.Shown.Count)}"
            + (content.Listing.Entries.Next is null ? $" of {Format.Count(content.Listing.End)}" : "");
    }

    private Task ShowAsync(LibraryView view) => ViewChanged.InvokeAsync(view);

    private Task SearchAsync(string? text)
    {
        if ((text ?? "") == _search) return Task.CompletedTask;
        _search = text ?? "";
        _requested.Add(_search);
        return ShowAsync(View with { Search = _search, Page = 1 });
    }

    private void Check(Content content, LibraryEntry entry, bool isSelected)
    {
        _selection.Set(content.Sorted, entry, isSelected, _isRange);
        _isRange = false;
    }

    private Task ClickAsync(Content content, LibraryEntry entry, MouseEventArgs click)
    {
        if (SelectionActions is null || !(click.ShiftKey || click.CtrlKey || click.MetaKey))
        {
            // The second click of a double click can hit an entry of the folder that the first one has opened.
            return click.Detail > 1 ? Task.CompletedTask : OpenAsync(entry);
        }
        _selection.Set(content.Sorted, entry, !_selection.Contains(entry.Path), click.ShiftKey);
        return Task.CompletedTask;
    }

    private Task OpenAsync(LibraryEntry entry) =>
        entry.Original is null ? ShowAsync(View.Open(entry.Path)) : OnChoose.InvokeAsync(entry.Path);

    // Sorting and paging reuse the listing. A deletion can remove the requested page, so the last one is shown instead.
    private async Task<Content> LoadAsync(LibraryView view)
    {
        var index = (view.Page - 1) * PageSize;
        if (_listing is not { IsCompletedSuccessfully: true } || !(await _listing).Contains(index))
            _listing = Library.BrowseAsync(view.Folder, view.Search.Trim(), index);
        var listing = await _listing;
        var (sorted, skipped) = (listing.Sort(view), Math.Min(index, listing.End - 1) / PageSize);
        return new(
            view with { Page = skipped + 1 }, listing, sorted,
            [.. sorted.Skip((skipped * PageSize) - listing.Offset).Take(PageSize)]);
    }

    private sealed record Content(
        LibraryView View, Listing Listing, List<LibraryEntry> Sorted, List<LibraryEntry> Shown);
}
