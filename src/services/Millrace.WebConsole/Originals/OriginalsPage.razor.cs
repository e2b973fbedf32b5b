using Microsoft.AspNetCore.Components;
using Millrace.Core.Originals;
using Millrace.WebConsole.Widgets;
using MudBlazor;
using static Millrace.WebConsole.Originals.OriginalPaths;

namespace Millrace.WebConsole.Originals;

/// <summary>The library: browses, uploads, moves, deletes and erases a tenant's originals.</summary>
public sealed partial class OriginalsPage
{
    /// <summary>The warning before an original gets another path.</summary>
    internal const string MoveWarning = "URLs with the old path will stop working.";

    private OriginalGrid _grid = null!;

    [SupplyParameterFromQuery(Name = "folder")] public string? RequestedFolder { get; set; }

    [SupplyParameterFromQuery(Name = "search")] public string? Search { get; set; }

    [SupplyParameterFromQuery(Name = "sort")] public string? Sort { get; set; }

    [SupplyParameterFromQuery(Name = "page")] public string? Page { get; set; }

    private LibraryView View => LibraryView.Parse(RequestedFolder, Search, Sort, Page);

    private string Folder => View.Folder;

    private string ComposedFolder => OriginalPath.Normalize(Folder);

    private void Open(string path)
    {
        History.Last = View;
        Navigation.NavigateTo(GetPage(path));
    }

    // Refining a search adds no entry to the browser's history.
    private void Show(LibraryView view) => Navigation.NavigateTo(
        view.Address, replace: View.Search.Length > 0 && view.Search.Length > 0 && view.Search != View.Search);

    private async Task CreateFolderAsync()
    {
        var name = await PromptAsync("Create folder", "A folder exists as long as it contains an image.", "Name");
        if (name is not null) Show(View.Open(OriginalPath.Normalize(ToFolder(Folder + name))));
    }

    private async Task FetchAsync()
    {
        const string Text = "The server downloads the image from one of your allowed sources.";
        if (await PromptAsync("Add image", Text, "URL") is not { Length: > 0 } url) return;
        var name = Uri.UnescapeDataString(GetName(url.Split('?', '#')[0].TrimEnd('/')));
        await ReportAsync(async () => $"{(await Library.CopyAsync(url, Folder + name)).Path} was stored.");
        await RefreshAsync();
    }

    private async Task RenameAsync(string path)
    {
        if (await PromptAsync("Rename", MoveWarning, "Name", GetName(path).TrimEnd('/')) is not { Length: > 0 } name)
            return;
        var renamed = GetParent(path) + (IsFolder(path) ? ToFolder(name) : name);
        await MoveAsync([(path, renamed)], renamed);
        await RefreshAsync();
    }

    private async Task MoveAsync(IReadOnlyList<string> paths)
    {
        var dialog = await Dialogs.ShowAsync<MoveDialog>(
            $"Move {Describe(paths)}",
            new DialogParameters<MoveDialog> { { d => d.Paths, paths }, { d => d.Start, Folder } });
        if (await GetAnswerAsync(dialog) is not string target) return;
        await MoveAsync(paths.Select(path => (path, target + GetName(path))), target);
        await RefreshAsync();
    }

    private async Task DeleteAsync(IReadOnlyList<string> paths)
    {
        if (await ConfirmAndDeleteAsync("Delete the selection?", Describe(paths), paths)) await RefreshAsync();
    }

    private static string Describe(IReadOnlyList<string> paths) => string.Join(" and ", paths.OrderBy(IsFolder)
        .GroupBy(IsFolder, path => $"“{GetName(path).TrimEnd('/')}”").Select(names => (names.Key, names.Count()) switch
        {
            (false, 1) => names.First(),
            (false, var count) => Format.Count(count, "original"),
            (true, var count) => $"the {(count == 1 ? "folder" : "folders")} {Format.Abbreviate([.. names])}",
        }));

    private Task RefreshAsync()
    {
        _grid.ClearSelection();
        return _grid.ReloadAsync();
    }
}
