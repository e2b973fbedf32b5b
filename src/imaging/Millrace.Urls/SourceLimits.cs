using Millrace.Imaging.Formats;

namespace Millrace.Urls;

/// <summary>What a URL allows its source to be; 0: what the server allows.</summary>
/// <param name="BytesMax">Bytes of the file.</param>
/// <param name="PixelsMax">Pixels, of all frames together unless <paramref name="FramePixelsMax"/> is there.</param>
/// <param name="FramePixelsMax">Pixels of a frame of an animation.</param>
public readonly record struct SourceLimits(int BytesMax, long PixelsMax, long FramePixelsMax)
{
    /// <summary>The smaller of both, for a source before it is known.</summary>
    public ImageLimits Within(ImageLimits limits) =>
        BytesMax == 0 ? limits : limits with { BytesMax = Math.Min(BytesMax, limits.BytesMax) };

    /// <summary>The smaller of both, for a source that claims to be this.</summary>
    public ImageLimits Within(ImageLimits limits, ImageHeader source)
    {
        var isByFrame = source.Frames > 1 && FramePixelsMax > 0;
        var frame = isByFrame ? FramePixelsMax : PixelsMax;
        return this == default ? limits : Within(limits) with
        {
            PixelsMax = Smaller(frame, limits.PixelsMax),
            PixelsAllFramesMax = Smaller(isByFrame ? 0 : PixelsMax, limits.PixelsAllFramesMax),
        };
    }

    private static long Smaller(long own, long server) => own == 0 ? server : Math.Min(own, server);
}
