namespace Millrace.Imaging.Formats;

/// <summary>The reason why <c>HeaderProbe</c> cannot read a header.</summary>
/// <param name="Reason">An error message for the client, without internal details.</param>
public sealed record ProbeError(ProbeFailure Failure, string Reason)
{
    /// <summary>Creates an error for a supported format with an invalid header.</summary>
    internal static ProbeError Damaged(string reason) => new(ProbeFailure.Damaged, reason);

    /// <summary>Creates an error for a truncated header.</summary>
    internal static ProbeError Truncated(ImageFormat format) =>
        Damaged($"The {format.Title()} header is truncated.");

    /// <summary>Creates an error for an unsupported variant of a supported format.</summary>
    /// <param name="what">A description of the variant.</param>
    /// <param name="instead">The suggested fix, which follows a semicolon in the message.</param>
    internal static ProbeError UnsupportedVariant(string what, string instead) =>
        new(ProbeFailure.UnsupportedFormat, $"{what} is not supported; {instead}.");

    /// <summary>Creates an error for an unsupported format.</summary>
    internal static ProbeError Unsupported(string what) => new(
        ProbeFailure.UnsupportedFormat, $"{what} is not supported. The supported formats are {ImageFormats.Titles}.");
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
