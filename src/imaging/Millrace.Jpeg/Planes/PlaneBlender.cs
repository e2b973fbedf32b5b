using System.Numerics;
using Millrace.Imaging.Transforms;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// Draws RGBA pixels over color planes, row by row. YCbCr is linear in RGB, so blending gives the same colors in both.
/// </summary>
/// <param name="area">The position and size of the pixels, which lie within the image.</param>
public sealed class PlaneBlender(PlanarImage image, PixelRectangle area)
{
    private const int PixelBytes = 4;

    // For each chroma sample of the current row, the sum of the changes that its pixels would get.
    private readonly Vector2[] _changes = new Vector2[image.Planes[1].Width];
    private int _y = area.Y;

    /// <summary>Draws the next row.</summary>
    public void AddRow(ReadOnlySpan<byte> pixels)
    {
        var shift = image.Sampling - 1;
        var luma = image.Planes[0].Row(_y);
        var blue = image.Planes[1].Row(_y >> shift);
        var red = image.Planes[2].Row(_y >> shift);
        for (var x = area.X; pixels.Length >= PixelBytes; x++, pixels = pixels[PixelBytes..])
        {
            if (pixels[3] == 0) continue;
            var opacity = pixels[3] * (1f / byte.MaxValue);
            var level = (pixels[0] * 0.299f) + (pixels[1] * 0.587f) + (pixels[2] * 0.114f);
            var color = new Vector2(pixels[2] - level, pixels[0] - level) * new Vector2(1 / 1.772f, 1 / 1.402f);
            luma[x] = Add(luma[x], (level - luma[x]) * opacity);
            _changes[x >> shift] += (color - new Vector2(blue[x >> shift] - 128, red[x >> shift] - 128)) * opacity;
        }
        var rows = CountPixels(_y >> shift, image.Height);
        _y++;
        if (_y % image.Sampling == 0 || _y == area.Y + area.Height) ChangeChroma(blue, red, rows);
    }

    private static byte Add(byte sample, float change) =>
        (byte)Math.Min(byte.MaxValue, float.ConvertToIntegerNative<int>(sample + change + 0.5f));

    private void ChangeChroma(Span<byte> blue, Span<byte> red, int rows)
    {
        for (var (x, last) = (area.X / image.Sampling, (area.X + area.Width - 1) / image.Sampling); x <= last; x++)
        {
            if (_changes[x] == Vector2.Zero) continue;
            var change = _changes[x] / (rows * CountPixels(x, image.Width));
            (blue[x], red[x]) = (Add(blue[x], change.X), Add(red[x], change.Y));
            _changes[x] = Vector2.Zero;
        }
    }

    // The last chroma sample of an odd side covers only one pixel.
    private int CountPixels(int sample, int side) => Math.Min(image.Sampling, side - (sample * image.Sampling));
}
