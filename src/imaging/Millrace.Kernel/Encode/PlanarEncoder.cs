using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Encodes 8-bit images as JPEG, WebP or AVIF, from YCbCr planes. These encoders are faster than those in
/// libvips, and their files are smaller at equal quality.
/// </summary>
internal static class PlanarEncoder
{
    /// <summary>JPEG and AVIF have full chroma at this quality or higher. libvips uses the same threshold.</summary>
    private const int FullChromaQuality = 90;

    /// <summary>Returns the chroma subsampling factor in each direction: 1 or 2.</summary>
    public static int GetSampling(Transform transform, RouteFacts facts) => transform.Subsampling switch
    {
        _ when facts.Format == ImageFormat.Webp => 2,
        Subsampling.Auto => GetQuality(transform, facts.Format) < FullChromaQuality ? 2 : 1,
        Subsampling.On => 2,
        _ => 1,
    };

    /// <summary>Encodes an image for which <see cref="Route.EncodesPlanes"/> is true.</summary>
    /// <param name="picture">Planes, or a libvips image in memory.</param>
    /// <returns>The file, or the reason to leave the image to libvips.</returns>
    public static (byte[]? File, RouteReason Reason) Encode(WorkingImage picture, Transform transform, RouteFacts facts)
    {
        var quality = GetQuality(transform, facts.Format);
        if (picture.Frames > 1) return FromWebp(WebpWriter.WriteAnimation(picture, quality, GetChunks()));
        if (picture.HasAlpha) return FromWebp(WebpWriter.WriteTransparent(picture, quality, GetChunks()));
        var sampling = GetSampling(transform, facts);
        using var converted = picture.Planes is not { } planes ? PlaneConversion.FromImage(picture.Image, sampling)
            : planes.Sampling < sampling && !planes.IsGray ? planes.Subsample()
            : null;
        var (image, effort) = (converted ?? picture.Planes!, transform.Effort ?? facts.Format.Encoder().Effort!.Value);
        return facts.Format switch
        {
            ImageFormat.Jpeg => (
                KeptMetadata.AddToJpeg(EncodeJpeg(image, transform, quality, effort), picture, transform),
                RouteReason.None),
            ImageFormat.Webp => FromWebp(WebpWriter.Write(image, quality, GetChunks())),
            _ => AomEncoder.Encode(image, quality, effort, facts.IsGraphic) is { } data
                ? (AvifWriter.Write(data, image, picture.Notices ?? CopyrightNotices.None), RouteReason.None)
                : (null, RouteReason.MissingLibrary),
        };

        EmbeddedMetadata GetChunks() => KeptMetadata.GetForWebp(picture, transform);
    }

    // The highest efforts add progressive coding. The trellis search of libvips needs more bytes at an equal score.
    private static byte[] EncodeJpeg(PlanarImage image, Transform transform, int quality, int effort)
    {
        var coding = EncodingDefaults.JpegCoding(effort);
        return PlanesEncoder.Encode(
            image, quality, coding != JpegCoding.Plain, transform.Progressive || coding == JpegCoding.Trellis);
    }

    private static (byte[]? File, RouteReason Reason) FromWebp(byte[]? file) =>
        (file, file is null ? RouteReason.Size : RouteReason.None);

    private static int GetQuality(Transform transform, ImageFormat format) =>
        transform.Quality ?? format.Encoder().Quality!.Value;
}
