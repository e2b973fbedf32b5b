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
        var pixelBytes = pixels.Length / (width * height);
        var image = Create(width, height, isGray: pixelBytes == 1, sampling);
        Write(image, 0, pixels, pixelBytes);
        return image;
    }

    /// <summary>Creates planes for <see cref="Write"/>. The caller must dispose the result.</summary>
    public static PlanarImage Create(int width, int height, bool isGray, int sampling)
    {
        var (across, down) = ((width + sampling - 1) / sampling, (height + sampling - 1) / sampling);
        var luma = new Plane(width, height);
        return new(isGray ? [luma] : [luma, new(across, down), new(across, down)], sampling);
    }

    /// <summary>Converts a band of whole rows. Only the last band may have an odd number of rows.</summary>
    /// <param name="top">The row of the image at which the band starts.</param>
    public static void Write(PlanarImage image, int top, ReadOnlySpan<byte> pixels, int pixelBytes)
    {
        var (planes, sampling, rowBytes) = (image.Planes, image.Sampling, image.Width * pixelBytes);
        var height = pixels.Length / rowBytes;
        if (image.IsGray)
        {
            for (var y = 0; y < height; y++) pixels.Slice(y * rowBytes, rowBytes).CopyTo(planes[0].Row(top + y));
            return;
        }
        // One row for each component, and then the same for the next row of pixels.
        var runs = planes[1].Stride * sampling / FloatRun.Length;
        using var rows = new RunBuffer(6 * runs);
        for (var y = 0; y < height || y % sampling != 0; y++)
        {
            var (source, first) = (Math.Min(y, height - 1), y % sampling * 3);
            YCbCrRows.Convert(
                pixels.Slice(source * rowBytes, rowBytes), pixelBytes, Row(first), Row(first + 1), Row(first + 2));
            WriteRow(Row(first), planes[0], top + source);
            for (var i = 1; i < planes.Count && y % sampling == sampling - 1; i++)
            {
                if (sampling == 2) Halve(Row(i), Row(i + 3));
                WriteRow(Row(i), planes[i], (top + y) / sampling);
            }
        }

        Span<Vector256<float>> Row(int index) =>
            MemoryMarshal.Cast<FloatRun, Vector256<float>>(rows.Runs.Slice(index * runs, runs));
    }

    private static void WriteRow(Span<Vector256<float>> row, Plane plane, int y)
    {
        var runs = MemoryMarshal.Cast<Vector256<float>, FloatRun>(row);
        for (var x = 0; x < plane.Stride; x += FloatRun.Length)
            runs[x / FloatRun.Length].WriteSamples(plane.RowAt(y)[x..]);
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
