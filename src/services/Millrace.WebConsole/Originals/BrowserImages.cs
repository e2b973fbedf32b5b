using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Millrace.WebConsole.Originals;

/// <summary>Calls <c>Assets/images.js</c>, which keeps images in the browser and sends them to the API.</summary>
/// <param name="closing">Canceled when the component that uses this instance is removed.</param>
internal sealed class BrowserImages(IJSRuntime js, CancellationToken closing)
{
    private Task<IJSObjectReference>? _module;

    private Task<IJSObjectReference> Module =>
        _module ??= js.InvokeAsync<IJSObjectReference>("import", "./_assets/images.js").AsTask();

    public async Task WatchAsync(ElementReference zone, DotNetObjectReference<FileDrop> receiver) =>
        await (await Module).InvokeVoidAsync("watch", closing, zone, receiver);

    public Task<ImageOutcome> OpenAsync(BrowserFile file) => CallAsync<ImageOutcome>("open", file.Url);

    public Task<ImageOutcome> DownloadAsync(string original) =>
        CallAsync<ImageOutcome>("download", OriginalPaths.GetApiPath(original));

    /// <summary>Converts an image, and cancels the previous conversion.</summary>
    public Task<ImageOutcome> ConvertAsync(BrowserImage source, string query) =>
        CallAsync<ImageOutcome>("convert", source.Url, query);

    /// <summary>Stores a file as an original. Returns the error message, or null on success.</summary>
    public async Task<string?> UploadAsync(string url, Upload upload, bool mayReplace)
    {
        using var progress = DotNetObjectReference.Create(upload);
        return await CallAsync<string?>("upload", url, OriginalPaths.GetApiPath(upload.Path), mayReplace, progress);
    }

    public Task ReleaseAsync(IEnumerable<BrowserImage?> images) =>
        ReleaseAsync([.. images.OfType<BrowserImage>().SelectMany(image => new[] { image.Url, image.PreviewUrl })]);

    /// <summary>Frees the browser's memory for the given object URLs.</summary>
    public async Task ReleaseAsync(string[] urls)
    {
        try
        {
            if (urls.Length > 0) await (await Module).InvokeVoidAsync("release", [urls]);
        }
        catch (Exception error) when (error is JSDisconnectedException or OperationCanceledException)
        {
            // The page was closed, which has freed the memory.
        }
    }

    private async Task<T> CallAsync<T>(string function, params object?[] arguments) =>
        await (await Module).InvokeAsync<T>(function, closing, arguments);
}
