using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>The requested output format: an explicit format, <see cref="Source"/> or <see cref="Auto"/>.</summary>
public readonly record struct OutputFormat
{
    /// <summary>The default output format for the source image.</summary>
    public static OutputFormat Source => default;

    /// <summary>
    /// The best format that the Accept header allows. The edge resolves this value before a kernel receives the
    /// transform.
    /// </summary>
    public static OutputFormat Auto => new() { IsAuto = true };

    /// <summary>The explicit format, or null. SVG means the sanitized source, to which no option applies.</summary>
    public ImageFormat? Explicit { get; private init; }

    public bool IsAuto { get; private init; }

    public static implicit operator OutputFormat(ImageFormat format) => FromImageFormat(format);

    /// <summary>Returns the explicit format, or <see cref="Source"/> for null.</summary>
    public static OutputFormat FromImageFormat(ImageFormat? format) => new() { Explicit = format };
}
