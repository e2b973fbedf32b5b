namespace Millrace.Imaging.Routes;

/// <summary>Why libvips scales or encodes an image. The values are sent in kernel frames.</summary>
public enum RouteReason : byte
{
    /// <summary>Millrace's own code does the work.</summary>
    None,

    SourceFormat,
    SourceFile,
    Animation,
    NotReduced,
    Size,
    Geometry,
    Metadata,
    LosslessOutput,
    OutputFormat,
    Transparency,
    Graphic,
    EncoderOption,
    MissingLibrary,
}

/// <summary>The names and explanations of the reasons.</summary>
public static class RouteReasons
{
    // In the order of the enumeration.
    private static readonly (string Name, string Text)[] Table =
    [
        ("none", ""),
        ("source_format", "the fast path does not read this format"),
        ("source_file", "the file is transparent, damaged or an unusual variant of its format"),
        ("animation", "the image is animated, or the request selects a page or a thumbnail"),
        ("not_reduced", "the image is not reduced, and is not a JPEG with lossy output"),
        ("size", "the result is too large for the fast path with these options"),
        ("geometry", "the request trims, tilts, ignores the orientation or selects a resampling filter"),
        ("metadata", "the request keeps all metadata, the color profile or the bit depth"),
        ("lossless_output", "the output is lossless"),
        ("output_format", "Millrace's encoders write only JPEG, WebP and AVIF"),
        ("transparency", "the AVIF result has an alpha channel"),
        ("graphic", "libwebp encodes text and gradients better"),
        ("encoder_option", "an encoder option, the effort or the quality needs it"),
        ("missing_library", "an optional library is not installed, or has failed"),
    ];

    /// <summary>Returns the name in metrics.</summary>
    public static string Name(this RouteReason reason) => Table[(int)reason].Name;

    /// <summary>Returns a clause that completes "libvips is used because".</summary>
    public static string Explain(this RouteReason reason) => Table[(int)reason].Text;
}
