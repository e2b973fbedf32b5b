namespace Millrace.Client;

/// <summary>The operations of a conversion or a job.</summary>
public sealed record ImageTransform
{
    /// <summary>The name of a preset. The other parameters override the preset's values.</summary>
    public string? Preset { get; init; }

    /// <summary>The target width in pixels.</summary>
    public int? Width { get; init; }

    /// <summary>The target height in pixels.</summary>
    public int? Height { get; init; }

    /// <summary>How the image is fitted to the width and the height.</summary>
    public ImageFit? Fit { get; init; }

    /// <summary>The output format, such as <c>webp</c>. Default: the source format.</summary>
    public string? Format { get; init; }

    /// <summary>The output quality, from 1 to 100.</summary>
    public int? Quality { get; init; }

    /// <summary>Other transform parameters, as a query string such as <c>blur=5&amp;gravity=smart</c>.</summary>
    public string? Extra { get; init; }

    /// <summary>Returns the transform as a query string.</summary>
    public override string ToString() => QueryString.Join(
        QueryString.Create(("preset", Preset), ("width", Width), ("height", Height),
            ("fit", Fit?.ToString().ToLowerInvariant()), ("format", Format), ("quality", Quality)),
        // An unescaped number sign, as in a color, would end the query.
        Extra?.Replace("#", "%23", StringComparison.Ordinal));
}
