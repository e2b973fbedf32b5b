using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Originals;
using MudBlazor;

namespace Millrace.WebConsole.Playground;

/// <summary>Holds the photo and the transform that the playground's panels work on.</summary>
public sealed partial class PlaygroundPage
{
    private TransformQuery _query = new("width=800&format=webp");
    private Photo? _photo;
    private string? _error;
    private bool _isChoosing;
    private bool _isLoading;

    /// <summary>The path of the original to start with.</summary>
    [SupplyParameterFromQuery(Name = "original")] public string? InitialOriginal { get; set; }

    /// <summary>The query string to start with.</summary>
    [SupplyParameterFromQuery(Name = "transform")] public string? InitialTransform { get; set; }

    private bool IsPickerShown => _isChoosing || (_photo is null && !_isLoading);

    protected override Task OnInitializedAsync()
    {
        if (InitialTransform is not null) _query = new(InitialTransform);
        return InitialOriginal is null ? Task.CompletedTask : OpenOriginalAsync(InitialOriginal);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _ = Images.ReleaseAsync([_photo?.Image]);
        base.Dispose(disposing);
    }

    private Task OpenFileAsync(BrowserFile file) => OpenAsync(file.Name, null, Images.OpenAsync(file));

    private Task OpenOriginalAsync(string path) => OpenAsync(path.Split('/')[^1], path, Images.DownloadAsync(path));

    private async Task OpenAsync(string name, string? original, Task<ImageOutcome> loading)
    {
        (_isLoading, _error) = (true, null);
        var (image, error) = await loading;
        _isLoading = false;
        if (image is null)
        {
            _error = $"{name} could not be opened. {error}";
            return;
        }
        var previous = _photo?.Image;
        (_photo, _isChoosing) = (new(name, image, original), false);
        await Images.ReleaseAsync([previous]);
    }

    private async Task LoadUrlAsync((string? Source, string Transform) url)
    {
        _query = new(url.Transform);
        var prefix = OriginalPaths.GetSource("");
        if (url.Source?.StartsWith(prefix, StringComparison.Ordinal) == true)
            await OpenOriginalAsync(url.Source[prefix.Length..]);
        else if (_photo is null)
            Snackbar.Add("The options are set. Drop a photo to see the result.", Severity.Info);
    }
}
