namespace Millrace.Jpeg.Planes;

/// <summary>An opaque image as full-range BT.601 (JFIF) planes. The image owns its planes.</summary>
/// <param name="planes">One grayscale plane, or the Y, Cb and Cr planes.</param>
/// <param name="sampling">The chroma subsampling factor in each direction: 1 or 2.</param>
public sealed class PlanarImage(Plane[] planes, int sampling) : IDisposable
{
    public IReadOnlyList<Plane> Planes => planes;

    /// <summary>The chroma subsampling factor in each direction, which is 1 for a grayscale image.</summary>
    public int Sampling { get; } = planes.Length == 1 ? 1 : sampling;

    public int Width => planes[0].Width;

    public int Height => planes[0].Height;

    public bool IsGray => planes.Length == 1;

    /// <summary>Returns the pixels in row-major order, with three bytes per pixel, or one for grayscale.</summary>
    public byte[] ToPixels() => RgbPixels.FromPlanes(planes);

    public void Dispose()
    {
        foreach (var plane in planes) plane.Dispose();
    }
}
