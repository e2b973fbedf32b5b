using Millrace.Imaging.Formats;

namespace Millrace.Urls;

/// <summary>The limits that a URL sets for its source image. A value of 0 selects the server's limit.</summary>
/// <param name="BytesMax">The maximum file size in bytes.</param>
/// <param name="PixelsMax">
/// The maximum number of pixels, summed over all frames unless <paramref name="FramePixelsMax"/> is set.
/// </param>
/// <param name="FramePixelsMax">The maximum number of pixels in each animation frame.</param>
public readonly record struct SourceLimits(int BytesMax, long PixelsMax, long FramePixelsMax)
{
    /// <summary>
    /// Returns the server limits, lowered to the URL's file size limit. Used before the source image is probed.
    /// </summary>
    public ImageLimits Restrict(ImageLimits limits) =>
        BytesMax == 0 ? limits : limits with { BytesMax = Math.Min(BytesMax, limits.BytesMax) };

    /// <summary>Returns the lower of the URL's limits and the server limits for a probed source image.</summary>
    public ImageLimits Restrict(ImageLimits limits, ImageHeader source)
    {
        var isByFrame = source.Frames > 1 && FramePixelsMax > 0;
        var frame = isByFrame ? FramePixelsMax : PixelsMax;
        return this == default ? limits : Restrict(limits) with
        {
            PixelsMax = GetLowerLimit(frame, limits.PixelsMax),
            PixelsAllFramesMax = GetLowerLimit(isByFrame ? 0 : PixelsMax, limits.PixelsAllFramesMax),
        };
    }

    private static long GetLowerLimit(long own, long server) => own == 0 ? server : Math.Min(own, server);
}
