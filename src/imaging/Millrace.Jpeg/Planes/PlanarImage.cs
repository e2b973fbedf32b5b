using Millrace.Jpeg.Buffers;

namespace Millrace.Jpeg.Planes;

/// <summary>An opaque image as full-range BT.601 (JFIF) planes. The image owns its planes.</summary>
/// <param name="planes">One grayscale plane, or the Y, Cb and Cr planes.</param>
/// <param name="sampling">The chroma subsampling factor in each direction: 1 or 2.</param>
public sealed class PlanarImage(Plane[] planes, int sampling) : IDisposable
{
    private const int BandRows = 32;

    public IReadOnlyList<Plane> Planes => planes;

    /// <summary>The chroma subsampling factor in each direction, which is 1 for a grayscale image.</summary>
    public int Sampling { get; } = planes.Length == 1 ? 1 : sampling;

    public int Width => planes[0].Width;

    public int Height => planes[0].Height;

    public bool IsGray => planes.Length == 1;

    /// <summary>Returns the pixels in row-major order, with three bytes per pixel, or one for grayscale.</summary>
    public PooledBuffer<byte> ToPixels()
    {
        var pixels = new PooledBuffer<byte>(Width * Height * planes.Length);
        RgbPixels.FromPlanes(planes, 0, pixels.Span);
        return pixels;
    }

    /// <summary>Changes the image in place, a band of rows at a time.</summary>
    /// <param name="change">Changes pixels in the format of <see cref="ToPixels"/>.</param>
    public void ChangePixels(Action<Span<byte>> change)
    {
        var rowBytes = Width * planes.Length;
        using var buffer = new PooledBuffer<byte>(BandRows * rowBytes);
        for (var top = 0; top < Height; top += BandRows)
        {
            var band = buffer.Span[..(Math.Min(BandRows, Height - top) * rowBytes)];
            RgbPixels.FromPlanes(planes, top, band);
            change(band);
            PlaneBuilder.Write(this, top, band, planes.Length);
        }
    }

    public void Dispose()
    {
        foreach (var plane in planes) plane.Dispose();
    }
}
