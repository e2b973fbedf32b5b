using System.Text.Json.Nodes;

namespace Millrace.Client;

/// <summary>The properties of an image.</summary>
public sealed class ImageInfo
{
    internal ImageInfo(JsonObject metadata) => Metadata = metadata;

    /// <summary>
    /// The server's complete response, with fields such as <c>exif</c> and <c>thumbhash</c>. Its dimensions are as
    /// stored.
    /// </summary>
    public JsonObject Metadata { get; }

    /// <summary>The format, such as <c>jpeg</c>.</summary>
    public string Format => Get<string>("format");

    /// <summary>The media type, such as <c>image/jpeg</c>.</summary>
    public string ContentType => Get<string>("mime_type");

    /// <summary>The file size.</summary>
    public long Bytes => Get<long>("size");

    /// <summary>The displayed width in pixels, after the EXIF orientation is applied.</summary>
    public int Width => Get<int>(IsTurned ? "height" : "width");

    /// <summary>The displayed height in pixels.</summary>
    public int Height => Get<int>(IsTurned ? "width" : "height");

    // The EXIF orientations 5 to 8 include a quarter turn.
    private bool IsTurned => Get<int>("orientation") >= 5;

    private T Get<T>(string name) => Metadata[name] is { } value
        ? value.GetValue<T>()
        : throw new InvalidOperationException($"The metadata options exclude '{name}'.");
}
