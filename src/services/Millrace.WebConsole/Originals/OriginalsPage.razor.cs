using Microsoft.AspNetCore.Components;
using Millrace.Core.Originals;
using Millrace.WebConsole.Widgets;
using static Millrace.WebConsole.Originals.OriginalPaths;

namespace Millrace.WebConsole.Originals;

/// <summary>The library: browses, uploads, moves and deletes a tenant's originals.</summary>
public sealed partial class OriginalsPage
{
    /// <summary>The warning before an original gets another path.</summary>
    internal const string MoveWarning = "URLs with the old path will stop working.";

    private OriginalGrid _grid = null!;

    [SupplyParameterFromQuery(Name = "folder")] public string? RequestedFolder { get; set; }

    private string Folder => ToFolder(RequestedFolder);

    private string ComposedFolder => OriginalPath.Normalize(Folder);

    private void Open(string path) => Navigation.NavigateTo(GetPage(path));

    private async Task CreateFolderAsync()
    {
        var name = await PromptAsync("Create folder", "A folder exists as long as it contains an image.", "Name");
        if (name is not null) Open(OriginalPath.Normalize(ToFolder(Folder + name)));
    }

    private async Task FetchAsync()
    {
        const string Text = "The server downloads the image from one of your allowed sources.";
        if (await PromptAsync("Add image", Text, "URL") is not { Length: > 0 } url) return;
        var name = Uri.UnescapeDataString(GetName(url.Split('?', '#')[0].TrimEnd('/')));
        await ChangeAsync(() => Library.CopyAsync(url, Folder + name), $"{name} was stored.");
    }

    private async Task RenameAsync(string path)
    {
        if (await PromptAsync("Rename", MoveWarning, "Name", GetName(path).TrimEnd('/')) is not { Length: > 0 } name)
            return;
        var renamed = GetParent(path) + (IsFolder(path) ? ToFolder(name) : name);
        await ChangeAsync(() => Library.MoveAsync([(path, renamed)]), $"Renamed to {renamed}.");
    }

    private async Task MoveAsync(IReadOnlyList<string> paths)
    {
        var text = $"Enter the complete path of a new or existing folder, or nothing for the top. {MoveWarning}";
        if (await PromptAsync("Move", text, "Folder", Folder) is not { } target) return;
        await ChangeAsync(
            () => Library.MoveAsync(paths.Select(path => (path, ToFolder(target) + GetName(path)))),
            $"Moved {Describe(paths)}.");
    }

    private async Task DeleteAsync(IReadOnlyList<string> paths)
    {
        if (await ConfirmAndDeleteAsync("Delete the selection?", Describe(paths), paths)) await RefreshAsync();
    }

    private Task UndoAsync(Deletion deletion) => ChangeAsync(async () =>
    {
        Report(await Library.Trash.RestoreAllAsync(deletion.Filters));
        Undo.Last = null;
    });

    private static string Describe(IReadOnlyList<string> paths) => string.Join(" and ", paths.CountBy(IsFolder).Select(
        kind => kind.Key
            ? Format.Count(kind.Value, "folder") + " with all content"
            : Format.Count(kind.Value, "original")));

    // A change that fails can still have affected some of the originals.
    private async Task ChangeAsync(Func<Task> change, string? success = null)
    {
        await RunAsync(change, success);
        await RefreshAsync();
    }

    private Task RefreshAsync()
    {
        _grid.ClearSelection();
        return _grid.ReloadAsync();
    }
}
