using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>Converts interleaved pixels to planes of the same size.</summary>
public static class PlaneBuilder
{
    /// <summary>Converts RGB or grayscale pixels. The caller must dispose the result.</summary>
    /// <param name="pixels">The pixels in row-major order, with one, three or four bytes each. The fourth is
    /// ignored.</param>
    /// <param name="sampling">The chroma subsampling factor in each direction: 1 or 2.</param>
    public static PlanarImage FromPixels(ReadOnlySpan<byte> pixels, int width, int height, int sampling)
    {
        var luma = new Plane(width, height);
        if (pixels.Length == width * height)
        {
            for (var y = 0; y < height; y++) pixels.Slice(y * width, width).CopyTo(luma.Row(y));
            return new([luma], sampling);
        }
        var pixelBytes = pixels.Length / (width * height);
        var (colorWidth, colorHeight) = ((width + sampling - 1) / sampling, (height + sampling - 1) / sampling);
        Plane[] planes = [luma, new(colorWidth, colorHeight), new(colorWidth, colorHeight)];
        // One row for each component, and then the same for the next row of pixels.
        var rows = Enumerable.Range(0, 6).Select(_ => new FloatRun[planes[1].Stride * sampling / FloatRun.Length])
            .ToArray();
        for (var y = 0; y < colorHeight * sampling; y++)
        {
            var (source, first) = (Math.Min(y, height - 1), y % sampling * 3);
            YCbCrRows.Convert(
                pixels.Slice(source * width * pixelBytes, width * pixelBytes), pixelBytes,
                ToVectors(rows[first]), ToVectors(rows[first + 1]), ToVectors(rows[first + 2]));
            Write(rows[first], luma, source);
            for (var i = 1; i < planes.Length && y % sampling == sampling - 1; i++)
            {
                if (sampling == 2) Halve(ToVectors(rows[i]), ToVectors(rows[i + 3]));
                Write(rows[i], planes[i], y / sampling);
            }
        }
        return new(planes, sampling);
    }

    private static Span<Vector256<float>> ToVectors(FloatRun[] row) =>
        MemoryMarshal.Cast<FloatRun, Vector256<float>>(row.AsSpan());

    private static void Write(FloatRun[] row, Plane plane, int y)
    {
        for (var x = 0; x < plane.Stride; x += FloatRun.Length)
            row[x / FloatRun.Length].WriteSamples(plane.RowAt(y)[x..]);
    }

    // Replaces the first half of the upper row with the averages of 2 × 2 samples.
    private static void Halve(Span<Vector256<float>> upper, ReadOnlySpan<Vector256<float>> lower)
    {
        for (var x = 0; x < upper.Length / 2; x++)
        {
            var left = (upper[2 * x] + lower[2 * x]).AsUInt64();
            var right = (upper[(2 * x) + 1] + lower[(2 * x) + 1]).AsUInt64();
            var (even, odd) = (Vector256.Narrow(left, right), Vector256.Narrow(left >> 32, right >> 32));
            upper[x] = (even.AsSingle() + odd.AsSingle()) * 0.25f;
        }
    }
}
