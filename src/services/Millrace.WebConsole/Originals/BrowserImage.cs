namespace Millrace.WebConsole.Originals;

/// <summary>A file that the user has chosen. The browser holds its bytes.</summary>
/// <param name="Url">The object URL that identifies the file in the browser.</param>
public sealed record BrowserFile(string Url, string Name, long Bytes);

/// <summary>An image whose bytes the browser holds.</summary>
/// <param name="Url">The object URL of the file.</param>
/// <param name="PreviewUrl">The object URL of a version that the browser can display.</param>
/// <param name="Type">The media type, or an empty string if the browser does not know it.</param>
/// <param name="Milliseconds">The server's conversion time, if the image is the result of a conversion.</param>
public sealed record BrowserImage(
    string Url, string PreviewUrl, string Type, long Bytes, int Width, int Height, double? Milliseconds)
{
    /// <summary>The name of the format, such as <c>WebP</c> or <c>SVG</c>.</summary>
    public string FormatName => NameFormat(Type.Split('/')[^1].Split('+')[0]);

    public static string NameFormat(string format) => format == "webp" ? "WebP" : format.ToUpperInvariant();
}

/// <summary>Either an image or the reason why it could not be loaded.</summary>
public sealed record ImageOutcome(BrowserImage? Image, string? Error);
