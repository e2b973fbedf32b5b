using Millrace.Imaging.Formats;
using Millrace.Imaging.Privacy;

namespace Millrace.Urls;

/// <summary>How a dialect treats source images of certain formats, regardless of the options in the URL.</summary>
public sealed record SourceFormatRules
{
    /// <summary>Returns every source as it is, unless its location cannot be removed.</summary>
    internal static SourceFormatRules WholeFile { get; } = new()
    {
        Unprocessed = [.. ImageFormats.All.Where(LocationEraser.Supports)],
        Rejected = [ImageFormat.Pdf, .. ImageFormats.Videos],
        KeepsSvg = true,
    };

    /// <summary>The source formats that are rejected as unsupported.</summary>
    public IReadOnlyList<ImageFormat> Rejected { get; init; } = [];

    /// <summary>The source formats that are returned unprocessed.</summary>
    public IReadOnlyList<ImageFormat> Unprocessed { get; init; } = [];

    /// <summary>The source formats that are returned unprocessed if the image has more than one frame.</summary>
    public IReadOnlyList<ImageFormat> UnprocessedIfAnimated { get; init; } = [];

    /// <summary>The source formats that become JPEG if neither the URL nor the client selects a format.</summary>
    public IReadOnlyList<ImageFormat> ConvertedToJpeg { get; init; } = [];

    /// <summary>Whether an SVG source is returned sanitized, even if the URL names a format.</summary>
    public bool KeepsSvg { get; init; }

    public bool IsUnprocessed(ImageHeader source) => Unprocessed.Contains(source.Format)
        || (source.Frames > 1 && UnprocessedIfAnimated.Contains(source.Format));
}
