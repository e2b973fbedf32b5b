using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Shows one folder of a tenant's originals, or the results of a search, one page at a time.</summary>
public sealed partial class OriginalGrid
{
    private readonly CursorPages _pages = new();
    private readonly SortedSet<string> _selected = new(StringComparer.Ordinal);
    private Remote<OriginalPageDto> _page = null!;
    private string _shown = "";
    private string _search = "";

    [Parameter] public int PageSize { get; set; } = 40;

    [Parameter] public string Folder { get; set; } = "";

    [Parameter] public EventCallback<string> FolderChanged { get; set; }

    /// <summary>The buttons for the selected originals and folders, or null if nothing can be selected.</summary>
    [Parameter] public RenderFragment<IReadOnlyList<string>>? SelectionActions { get; set; }

    /// <summary>Called with the path of the original that the user clicks.</summary>
    [Parameter] public EventCallback<string> OnChoose { get; set; }

    private IEnumerable<string> Ancestors =>
        Enumerable.Range(0, Folder.Length + 1).Select(end => Folder[..end]).Where(OriginalPaths.IsFolder);

    public Task ReloadAsync() => _page.ReloadAsync();

    public void ClearSelection() => _selected.Clear();

    protected override void OnParametersSet()
    {
        if (Folder != _shown) Show(Folder, "");
    }

    private static List<string> GetPaths(OriginalPageDto page) =>
        [.. page.Folders ?? [], .. page.Originals.Select(original => original.Path)];

    private static string Summarize(OriginalPageDto list) =>
        $"{Format.Count(list.StoredCount, "original")} in total, {Format.Bytes(list.StoredBytes)}"
        + (list.StoredBytesMax is { } max ? $" of {Format.Bytes(max)}" : "");

    private void Show(string folder, string search)
    {
        (_shown, _search) = (folder, search);
        _pages.Reset();
        _selected.Clear();
    }

    private Task OpenAsync(string folder)
    {
        Show(Folder, "");
        return FolderChanged.InvokeAsync(folder);
    }

    private void Search(string? text) => Show(Folder, text ?? "");

    private void Select(IEnumerable<string> paths, ChangeEventArgs change)
    {
        if (change.Value is true) _selected.UnionWith(paths);
        else _selected.ExceptWith(paths);
    }

    private Task<OriginalPageDto> LoadAsync(CancellationToken token) =>
        new Library(Session.Edge, Time, token).BrowseAsync(Folder, _search.Trim(), PageSize, _pages.Cursor);
}
