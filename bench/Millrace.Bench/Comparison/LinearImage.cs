using NetVips;

namespace Millrace.Bench.Comparison;

/// <summary>
/// An opaque image as interleaved red, green and blue values in linear light. It retains its other representations,
/// because a reference is compared with many results.
/// </summary>
internal sealed class LinearImage(int width, int height, float[] samples)
{
    private const float Bias = 0.0037930733f;
    private const int ScoredSideMin = 128;

    private static readonly double[] Backdrop = [128, 128, 128];

    public int Width => width;

    public int Height => height;

    /// <summary>The image with the average of every 2 × 2 pixels.</summary>
    public LinearImage Half => field ??= Halve();

    /// <summary>The three planes of the XYB color space, shifted to positive values.</summary>
    public float[][] Xyb => field ??= ToXyb();

    public float[] Luma => field ??= ToLuma();

    /// <summary>
    /// Decodes a file, and composites any transparency onto gray. An image that is too small to score is tiled.
    /// </summary>
    public static LinearImage Decode(byte[] file)
    {
        using var light = Open(file);
        using var tiled = light.Replicate(CountTiles(light.Width), CountTiles(light.Height));
        return new(tiled.Width, tiled.Height, tiled.WriteToMemory<float>());

        static int CountTiles(int side) => (ScoredSideMin + side - 1) / side;
    }

    /// <summary>Creates the ideal 8-bit result: a Lanczos 3 reduction of the full image in linear light.</summary>
    public static LinearImage Reduce(byte[] file, PixelSize size)
    {
        using var light = Open(file);
        using var small = light.Resize(
            (double)size.Width / light.Width, vscale: (double)size.Height / light.Height, gap: 0);
        using var encoded = small.Colourspace(Enums.Interpretation.Srgb);
        return Decode(encoded.PngsaveBuffer(compression: 0));
    }

    private LinearImage Halve()
    {
        var (columns, rows) = ((Width + 1) / 2, (Height + 1) / 2);
        var halved = new float[3 * columns * rows];
        for (var y = 0; y < 2 * rows; y++)
        {
            for (var x = 0; x < 2 * columns; x++)
            {
                var (from, to) =
                    ((Math.Min(y, Height - 1) * Width) + Math.Min(x, Width - 1), (y / 2 * columns) + (x / 2));
                for (var channel = 0; channel < 3; channel++)
                    halved[(3 * to) + channel] += samples[(3 * from) + channel] / 4;
            }
        }
        return new(columns, rows, halved);
    }

    private float[] ToLuma()
    {
        var luma = new float[Width * Height];
        for (var i = 0; i < luma.Length; i++)
            luma[i] = (0.299f * Get(3 * i)) + (0.587f * Get((3 * i) + 1)) + (0.114f * Get((3 * i) + 2));
        return luma;

        float Get(int at) => MathF.Pow(samples[at], 1 / 2.2f);
    }

    private float[][] ToXyb()
    {
        float[][] planes = [new float[Width * Height], new float[Width * Height], new float[Width * Height]];
        var offset = MathF.Cbrt(Bias);
        for (var i = 0; i < Width * Height; i++)
        {
            var (red, green, blue) = (samples[3 * i], samples[(3 * i) + 1], samples[(3 * i) + 2]);
            var l = MathF.Cbrt((0.30f * red) + (0.622f * green) + (0.078f * blue) + Bias);
            var m = MathF.Cbrt((0.23f * red) + (0.692f * green) + (0.078f * blue) + Bias);
            var s = MathF.Cbrt((0.24342269f * red) + (0.20476744f * green) + (0.55180987f * blue) + Bias);
            planes[0][i] = (7 * (l - m)) + 0.42f;
            planes[1][i] = ((l + m) / 2) - offset + 0.01f;
            planes[2][i] = s - ((l + m) / 2) + 0.55f;
        }
        return planes;
    }

    private static Image Open(byte[] file)
    {
        using var decoded = Image.NewFromBuffer(file);
        using var colors = decoded.Colourspace(Enums.Interpretation.Srgb);
        using var opaque = colors.HasAlpha() ? colors.Flatten(Backdrop) : colors.Copy();
        return opaque.Colourspace(Enums.Interpretation.Scrgb);
    }
}
