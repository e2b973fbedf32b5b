using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Playground;

/// <summary>The base of components that use <c>Assets/previews.js</c>. It frees their images in the browser.</summary>
public abstract class PreviewComponent() : ScriptComponent("previews")
{
    /// <summary>Every conversion is metered, so previews wait until the user stops typing.</summary>
    protected static readonly TimeSpan TypingPause = TimeSpan.FromMilliseconds(300);

    private readonly HashSet<string> _held = [];

    /// <summary>Converts a photo, and cancels the previous conversion of this kind of component.</summary>
    protected async Task<ScriptResponse<BrowserImage>> ConvertAsync(Photo photo, TransformQuery query)
    {
        var outcome = await CallAsync<ScriptResponse<BrowserImage>>(
            "convert", GetType().Name, photo.Source, query.ToEscapedText());
        if (outcome.Value is { } image) _held.UnionWith([image.Url, image.PreviewUrl]);
        return outcome;
    }

    protected void Hold(string url) => _held.Add(url);

    /// <summary>Frees all images except those with the given object URLs.</summary>
    protected void ReleaseExcept(params IEnumerable<string?> kept)
    {
        string[] urls = [.. _held.Except(kept.OfType<string>())];
        _held.ExceptWith(urls);
        if (urls.Length > 0) Notify("release", [urls]);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) ReleaseExcept();
        base.Dispose(disposing);
    }
}
