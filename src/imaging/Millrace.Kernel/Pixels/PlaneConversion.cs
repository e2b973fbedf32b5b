using Millrace.Jpeg.Planes;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>Converts between planes and opaque 8-bit libvips images. The caller must dispose the results.</summary>
internal static class PlaneConversion
{
    public static Image ToImage(PlanarImage planes)
    {
        using var image = Image.NewFromMemory(
            planes.ToPixels(), planes.Width, planes.Height, planes.Planes.Count, Enums.BandFormat.Uchar);
        return image.Copy(interpretation: planes.IsGray ? Enums.Interpretation.Bw : Enums.Interpretation.Srgb);
    }

    /// <param name="sampling">The chroma subsampling factor in each direction: 1 or 2.</param>
    public static unsafe PlanarImage FromImage(Image image, int sampling)
    {
        var pixels = image.WriteToMemory(out var length);
        try
        {
            return PlaneBuilder.FromPixels(new((void*)pixels, (int)length), image.Width, image.Height, sampling);
        }
        finally
        {
            NetVips.NetVips.Free(pixels);
        }
    }
}
