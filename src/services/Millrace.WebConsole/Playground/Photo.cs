using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Playground;

/// <summary>The source image of the playground.</summary>
/// <param name="Source">A source that the server can read, or the object URL of a file in the browser.</param>
/// <param name="Name">The file name, without directories.</param>
public sealed record Photo(string Source, string Name, ImageFacts Image)
{
    /// <summary>The stored original that the source names, or null for any other source.</summary>
    public OriginalDto? Original { get; init; }

    /// <summary>Whether every conversion has to upload the file.</summary>
    public bool IsInBrowser => Source.StartsWith("blob:", StringComparison.Ordinal);

    /// <summary>Whether the server keeps the file only for a day, so that no image URL can name it.</summary>
    public bool IsTemporary => Source.StartsWith("upload:", StringComparison.Ordinal);
}

/// <summary>The properties of an image file.</summary>
/// <param name="Type">The media type.</param>
public record ImageFacts(string Type, long Bytes, int Width, int Height)
{
    public string Describe() => $"{Format.ImageFormat(Type)} · {Width} × {Height} · {Format.Bytes(Bytes)}";
}

/// <summary>The result of a conversion, whose bytes the browser holds.</summary>
/// <param name="Url">The object URL of the file.</param>
/// <param name="PreviewUrl">The object URL of a version that the browser can display.</param>
/// <param name="Milliseconds">The server's conversion time.</param>
public sealed record BrowserImage(
    string Url, string PreviewUrl, string Type, long Bytes, int Width, int Height, double? Milliseconds)
    : ImageFacts(Type, Bytes, Width, Height);

/// <summary>The JSON that a function of the browser script returns: a value, or the reason why it failed.</summary>
public sealed record ScriptResponse<T>(T? Value, string? Error)
    where T : class;
