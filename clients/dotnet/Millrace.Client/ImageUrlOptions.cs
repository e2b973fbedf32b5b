namespace Millrace.Client;

/// <summary>The options of an image URL.</summary>
public sealed record ImageUrlOptions
{
    /// <summary>The name of a preset. The other options override the preset's values.</summary>
    public string? Preset { get; init; }

    /// <summary>The target width in pixels.</summary>
    public int? Width { get; init; }

    /// <summary>The target height in pixels.</summary>
    public int? Height { get; init; }

    /// <summary>How the image is fitted to the width and the height.</summary>
    public ImageFit? Fit { get; init; }

    /// <summary>The output format, such as <c>webp</c>, or <c>auto</c> to let the Accept header decide.</summary>
    public string? Format { get; init; }

    /// <summary>The output quality, from 1 to 100.</summary>
    public int? Quality { get; init; }

    /// <summary>
    /// Text that changes the URL but not the image, such as <see cref="Original.Version"/>. Browsers and CDNs keep a
    /// URL with a version for a year, so change the version when the source changes.
    /// </summary>
    public string? Version { get; init; }

    /// <summary>When the URL expires.</summary>
    public DateTimeOffset? Expires { get; init; }

    /// <summary>Other URL options, such as <c>g:sm/bl:5</c>. Never include untrusted text.</summary>
    public string? Extra { get; init; }
}
