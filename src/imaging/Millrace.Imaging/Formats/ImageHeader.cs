using System.Text.Json.Serialization;

namespace Millrace.Imaging.Formats;

/// <summary>
/// The properties that an encoded image declares in its header. They have not been verified by decoding.
/// </summary>
/// <param name="Format">The format detected from the magic bytes. Declared media types are ignored.</param>
/// <param name="Width">The stored width in pixels, before orientation is applied. At least 1.</param>
/// <param name="Height">The stored height of one frame in pixels. At least 1.</param>
/// <param name="Frames">The number of readable frames or pages, at least 1. Always 1 for JPEG.</param>
/// <param name="Progressive">Whether a JPEG is progressive, or a PNG or the first frame of a GIF is interlaced.</param>
/// <param name="Scans">
/// The number of JPEG scans, each of which costs a pass over all pixels. 1 for other formats.
/// </param>
/// <remarks>
/// The counts are capped at <see cref="FramesCap"/> and <see cref="ScansCap"/>. The dimensions
/// of a GIF are its logical screen size, enlarged to include every frame.
/// </remarks>
public sealed record ImageHeader(
    ImageFormat Format, int Width, int Height, int Frames = 1, bool Progressive = false, int Scans = 1)
{
    /// <summary>The maximum number of frames that are counted. Larger counts are reported as this value.</summary>
    public const int FramesCap = 100_000;

    /// <summary>The maximum number of JPEG scans that are counted. Larger counts are reported as this value.</summary>
    public const int ScansCap = 10_000;

    // The size of an SVG is not limited and says little about its cost, so usage counts at most this many pixels.
    private const long SvgPixelsMax = 200_000_000;

    /// <summary>Whether the image is a lossless JPEG, which cannot be scaled during decoding.</summary>
    public bool Lossless { get; init; }

    /// <summary>
    /// Whether the image is known to have no transparency. The probe does not set this property; see
    /// <c>ContentHeuristics.Complete</c>.
    /// </summary>
    public bool IsOpaque { get; init; }

    /// <summary>Whether the image is an animation whose frames only a decoder can count.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasUncountedFrames { get; init; }

    /// <summary>Whether <c>ContentHeuristics.Complete</c> has found an opaque photograph.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPhotograph { get; init; }

    /// <summary>The result of <c>HdrProbe</c>, which <c>ContentHeuristics.Complete</c> sets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public HdrKind Hdr { get; init; }

    /// <summary>
    /// The result of <c>ShapeProbe</c>, or null if that probe has not run or the image is displayed as stored.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImageShape? Shape { get; init; }

    /// <summary>The number of pixels in one frame.</summary>
    public long PixelsPerFrame => (long)Width * Height;

    /// <summary>The number of pixels in all frames. Saturates at <see cref="long.MaxValue"/>.</summary>
    public long PixelsTotal => GetPixelCount(Frames);

    /// <summary>Returns whether the kernel applies the Exif orientation. It does not orient animations.</summary>
    public bool IsOriented(bool autoOrient) => autoOrient && (Frames == 1 || Format == ImageFormat.Tiff);

    /// <summary>Returns the dimensions to which the coordinates of a transform refer.</summary>
    public (int Width, int Height) GetOrientedSize(bool autoOrient)
    {
        var shape = Shape ?? new(Width, Height);
        return IsOriented(autoOrient) ? shape.GetUprightSize() : (shape.Width, shape.Height);
    }

    /// <summary>
    /// Returns the number of pixels in the given number of frames (at least 1). Saturates at
    /// <see cref="long.MaxValue"/>.
    /// </summary>
    public long GetPixelCount(int frames) =>
        Format == ImageFormat.Svg ? Math.Min(PixelsPerFrame, SvgPixelsMax)
        : PixelsPerFrame > long.MaxValue / frames ? long.MaxValue : PixelsPerFrame * frames;

    /// <summary>Creates a header, or an error if a dimension is less than 1 or does not fit in an int.</summary>
    internal static Result<ImageHeader, ProbeError> Create(
        ImageFormat format, long width, long height, int frames = 1, bool progressive = false, int scans = 1)
    {
        if (width is >= 1 and <= int.MaxValue && height is >= 1 and <= int.MaxValue)
            return new ImageHeader(format, (int)width, (int)height, frames, progressive, scans);
        return ProbeError.Damaged(
            $"The {format.Title()} header declares invalid dimensions of {width} × {height} pixels.");
    }
}
