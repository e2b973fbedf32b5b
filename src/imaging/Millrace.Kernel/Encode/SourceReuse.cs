using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Privacy;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>Prevents a conversion that changes no pixel from making a file larger.</summary>
internal static class SourceReuse
{
    /// <summary>Returns the source without its metadata if that can replace the result and is smaller.</summary>
    /// <param name="picture">The image that was encoded. Encoding it has shown that the source is intact.</param>
    public static EncodedImage Choose(
        EncodedImage result, WorkingImage picture, ConversionRequest request, ImageHeader header)
    {
        var source = request.Source.Span;
        var notices = picture.Notices ?? CopyrightNotices.None;
        var hasSourceSize =
            (picture.Width, picture.Height, picture.Frames) == (header.Width, header.Height, header.Frames);
        if (!picture.HasSourceColors || !hasSourceSize) return result;
        if (notices != CopyrightNotices.None && header.Format != ImageFormat.Jpeg) return result;
        if (!UnchangedSource.IsAcceptable(request.Transform, ContentHeuristics.Complete(header, source))) return result;
        if (BareImage.Extract(source, header.Format) is not { } bare) return result;
        bare = JpegNotices.Add(bare, notices);
        return bare.Length < result.Bytes.Length ? new(bare, header.Format, result.Route) : result;
    }
}
