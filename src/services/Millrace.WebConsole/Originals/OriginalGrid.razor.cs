using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Shows a tenant's originals as thumbnails, one page at a time.</summary>
public sealed partial class OriginalGrid
{
    private const string ThumbnailOptions = "rs:fill:400:300/da:1/f:webp";

    private readonly CursorPages _pages = new();
    private Remote<Grid> _grid = null!;
    private string _prefix = "";

    [Parameter] public int PageSize { get; set; } = 24;

    /// <summary>Whether each original has buttons to copy its source, download it and delete it.</summary>
    [Parameter] public bool HasActions { get; set; }

    /// <summary>Called with the path of the original that the user clicks.</summary>
    [Parameter] public EventCallback<string> OnChoose { get; set; }

    /// <summary>Called with the path prefix when the filter changes.</summary>
    [Parameter] public EventCallback<string> OnFilter { get; set; }

    public Task ReloadAsync() => _grid.ReloadAsync();

    private static string Summarize(OriginalPageDto list) =>
        $"{Format.Count(list.StoredCount)} {(list.StoredCount == 1 ? "original" : "originals")}, "
        + Format.Bytes(list.StoredBytes) + (list.StoredBytesMax is { } max ? $" of {Format.Bytes(max)}" : "");

    private Task FilterAsync(string? prefix)
    {
        _prefix = prefix ?? "";
        _pages.Reset();
        return OnFilter.InvokeAsync(_prefix);
    }

    private async Task<Grid> LoadAsync(CancellationToken token)
    {
        var path = OriginalPaths.GetListPath(_prefix, PageSize) + _pages.Query;
        var list = await Session.Edge.GetAsync<OriginalPageDto>(path, token);
        return new(list, await Task.WhenAll(list.Originals.Select(original => GetThumbnailAsync(original, token))));
    }

    private async Task<string> GetThumbnailAsync(OriginalDto original, CancellationToken token)
    {
        var version = original.Sha256[..8];
        try
        {
            var url = await UrlSigner.SignAsync(Session, original.Path, $"{ThumbnailOptions}/cb:{version}", token);
            return "_api" + url.Path;
        }
        catch (ApiException error) when (error.Code == UrlSigner.PairMissing)
        {
            // Without a signing pair there are no image URLs, so the browser scales the stored file.
            return $"_api/{OriginalPaths.GetApiPath(original.Path)}#{version}";
        }
    }

    private async Task DeleteAsync(OriginalDto original)
    {
        var text = $"Every URL of {original.Path} will stop working. This cannot be undone.";
        if (!await ConfirmAsync("Delete this original?", text, "Delete")) return;
        var path = OriginalPaths.GetApiPath(original.Path);
        await RunAsync(() => Session.Edge.DeleteAsync(path, Closing), "The original was deleted.");
        await ReloadAsync();
    }

    private sealed record Grid(OriginalPageDto List, IReadOnlyList<string> Thumbnails);
}
