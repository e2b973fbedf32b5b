using Millrace.Jpeg.Planes;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>Converts between planes and opaque 8-bit libvips images. The caller must dispose the results.</summary>
internal static class PlaneConversion
{
    public static Image ToImage(PlanarImage planes)
    {
        using var pixels = planes.ToPixels();
        return ToImage(pixels.Memory, planes.Width, planes.Height);
    }

    /// <summary>Returns a black pixel with the channels of the planes.</summary>
    public static Image CreatePixel(PlanarImage planes) => ToImage(new byte[planes.Planes.Count], 1, 1);

    /// <param name="image">An image in memory.</param>
    /// <param name="sampling">The chroma subsampling factor in each direction: 1 or 2.</param>
    public static PlanarImage FromImage(Image image, int sampling)
    {
        var bands = image.Bands;
        var planes = PlaneBuilder.Create(image.Width, image.Height, bands == 1, sampling);
        ImageRows.ReadBatches(image, (top, rows) =>
        {
            PlaneBuilder.Write(planes, top, rows, bands);
            return true;
        });
        return planes;
    }

    private static Image ToImage(ReadOnlyMemory<byte> pixels, int width, int height)
    {
        var bands = pixels.Length / (width * height);
        using var image = Image.NewFromMemory(pixels, width, height, bands, Enums.BandFormat.Uchar);
        return image.Copy(
            interpretation: bands == 1 ? Enums.Interpretation.Bw : Enums.Interpretation.Srgb,
            xres: Vips.DefaultResolution, yres: Vips.DefaultResolution);
    }
}
