using Millrace.Jpeg.Planes;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>Converts between planes and opaque 8-bit libvips images. The caller must dispose the results.</summary>
internal static class PlaneConversion
{
    private const int BandPixels = 2_000_000;

    public static Image ToImage(PlanarImage planes) => ToImage(planes.ToPixels(), planes.Width, planes.Height);

    /// <summary>Returns a black pixel with the channels of the planes.</summary>
    public static Image CreatePixel(PlanarImage planes) => ToImage(new byte[planes.Planes.Count], 1, 1);

    /// <param name="image">An image in memory. Large images are copied in bands.</param>
    /// <param name="sampling">The chroma subsampling factor in each direction: 1 or 2.</param>
    public static unsafe PlanarImage FromImage(Image image, int sampling)
    {
        var (width, height, bands) = (image.Width, image.Height, image.Bands);
        var (planes, rows) = (PlaneBuilder.Create(width, height, bands == 1, sampling), (BandPixels / width) & ~1);
        for (var top = 0; top < height; top += rows)
        {
            using var band = rows < height ? image.ExtractArea(0, top, width, Math.Min(rows, height - top)) : null;
            var pixels = (band ?? image).WriteToMemory(out var length);
            try
            {
                PlaneBuilder.Write(planes, top, new((void*)pixels, (int)length), bands);
            }
            finally
            {
                NetVips.NetVips.Free(pixels);
            }
        }
        return planes;
    }

    private static Image ToImage(byte[] pixels, int width, int height)
    {
        var bands = pixels.Length / (width * height);
        using var image = Image.NewFromMemory(pixels, width, height, bands, Enums.BandFormat.Uchar);
        return image.Copy(
            interpretation: bands == 1 ? Enums.Interpretation.Bw : Enums.Interpretation.Srgb,
            xres: Vips.DefaultResolution, yres: Vips.DefaultResolution);
    }
}
