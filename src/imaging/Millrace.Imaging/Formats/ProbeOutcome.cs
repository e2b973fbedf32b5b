namespace Millrace.Imaging.Formats;

/// <summary>The result of <c>HeaderProbe</c>: either a header or a failure with a reason.</summary>
/// <param name="Header">The header, or null on failure.</param>
/// <param name="Failure">The failure, or null on success.</param>
/// <param name="Reason">An error message for the client, without internal details. Empty on success.</param>
public readonly record struct ProbeOutcome(ImageHeader? Header, ProbeFailure? Failure, string Reason)
{
    /// <summary>
    /// Creates a successful result, or a failure if a dimension is less than 1 or does not fit in an int.
    /// </summary>
    internal static ProbeOutcome Create(
        ImageFormat format, long width, long height, int frames = 1, bool progressive = false, int scans = 1) =>
        width is < 1 or > int.MaxValue || height is < 1 or > int.MaxValue
            ? Damaged($"The {format.Title()} header declares invalid dimensions of {width} × {height} pixels.")
            : new(new(format, (int)width, (int)height, frames, progressive, scans), null, "");

    /// <summary>Creates a failure for a supported format with an invalid header.</summary>
    internal static ProbeOutcome Damaged(string reason) => new(null, ProbeFailure.Damaged, reason);

    /// <summary>Creates a failure for a truncated header.</summary>
    internal static ProbeOutcome Truncated(ImageFormat format) =>
        Damaged($"The {format.Title()} header is truncated.");

    /// <summary>Creates a failure for an unsupported variant of a supported format.</summary>
    /// <param name="what">A description of the variant.</param>
    /// <param name="instead">The suggested fix, which follows a semicolon in the message.</param>
    internal static ProbeOutcome UnsupportedVariant(string what, string instead) =>
        new(null, ProbeFailure.UnsupportedFormat, $"{what} is not supported; {instead}.");

    /// <summary>Creates a failure for an unsupported format.</summary>
    internal static ProbeOutcome Unsupported(string what) => new(
        null,
        ProbeFailure.UnsupportedFormat,
        $"{what} is not supported. The supported formats are {ImageFormats.Titles}.");
}

/// <summary>The reasons a header cannot be read.</summary>
public enum ProbeFailure
{
    /// <summary>The input is empty.</summary>
    Empty,

    /// <summary>The format is not supported. The error message names the format if it is recognized.</summary>
    UnsupportedFormat,

    /// <summary>The header is truncated, is inconsistent, or declares an empty image.</summary>
    Damaged,
}
