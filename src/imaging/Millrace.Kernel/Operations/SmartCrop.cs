using System.Numerics;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Finds the most prominent area of an image, from its edges, skin tones and redness. Opaque color images are
/// scored with the weights of the attention strategy of libvips, whose setup alone costs as much as a conversion.
/// </summary>
internal static class SmartCrop
{
    // Every image is analyzed at this width and height.
    private const int Side = 32;
    private const int Channels = 3;

    // Colors below this luminance, out of 100, have no reliable hue.
    private const float LuminanceMin = 5;

    // The blur ends where its weight falls below this share of the central weight.
    private const double WeightMin = 0.2;

    private static readonly Vector3 Skin = new(0.78f, 0.57f, 0.44f);

    private static readonly float[] Linear = [.. Enumerable.Range(0, 256).Select(
        value => value <= 10 ? value / 255f / 12.92f : MathF.Pow(((value / 255f) + 0.055f) / 1.055f, 2.4f))];

    /// <summary>Returns an area of the first frame.</summary>
    public static PixelRectangle Locate(WorkingImage picture, int width, int height)
    {
        picture.Materialize();
        if (ReadColors(picture) is { } colors)
        {
            var share = new Vector2((float)width / picture.Width, (float)height / picture.Height);
            var weights = GetWeights(Math.Max(1, Side * share.Length() / 10));
            var scores = BlurAndTranspose(BlurAndTranspose(Score(colors), weights), weights);
            var (y, x) = Math.DivRem(Array.IndexOf(scores, scores.Max()), Side);
            return new(Center(x, width, picture.Width), Center(y, height, picture.Height), width, height);
        }
        using var first = picture.Image.ExtractArea(0, 0, picture.Width, picture.Height);
        using var cropped = first.Smartcrop(width, height, interesting: Enums.Interesting.Attention);
        return new(-cropped.Xoffset, -cropped.Yoffset, width, height);
    }

    private static int Center(int cell, int length, int side) =>
        Math.Clamp((cell * side / Side) - (length / 2), 0, side - length);

    // Returns the CIE XYZ color of each cell, or null if the image is left to libvips.
    private static Vector3[]? ReadColors(WorkingImage picture)
    {
        var isRgb = picture.Planes is { } planes
            ? !planes.IsGray
            : picture.Image is { Bands: Channels, Format: Enums.BandFormat.Uchar };
        if (!isRgb || Math.Min(picture.Width, picture.Height) < Side) return null;
        var framing = new Framing(new(Side, Side, Side, Side, Side, Side), (0, 0), Sampling: 1);
        using var resizer = SampleResizer.Create(new(picture.Width, picture.Height), framing);
        if (resizer is null) return null;
        AddRows(picture, resizer);
        using var preview = resizer.Finish();
        using var pixels = preview.ToPixels();
        return [.. pixels.Span.ToArray().Chunk(Channels).Select(pixel =>
            (Linear[pixel[0]] * new Vector3(41.24f, 21.26f, 1.93f))
            + (Linear[pixel[1]] * new Vector3(35.76f, 71.52f, 11.92f))
            + (Linear[pixel[2]] * new Vector3(18.05f, 7.22f, 95.05f)))];
    }

    private static void AddRows(WorkingImage picture, SampleResizer resizer)
    {
        var planes = picture.Planes?.Planes ?? [];
        using var region = picture.Planes is null ? Region.New(picture.Image) : null;
        for (var y = 0; y < picture.Height; y++)
        {
            if (region is not null) resizer.AddPixels(region.Fetch(0, y, picture.Width, 1), Channels);
            for (var i = 0; i < planes.Count; i++) resizer.AddSamples(i, planes[i].Row(y));
        }
    }

    private static float[] Score(Vector3[] colors) =>
    [
        .. colors.Select((color, cell) =>
        {
            var (y, x) = Math.DivRem(cell, Side);
            var around = colors[At(x - 1, y)].Y + colors[At(x + 1, y)].Y + colors[At(x, y - 1)].Y
                + colors[At(x, y + 1)].Y;
            var edge = 5 * Math.Abs((4 * color.Y) - around);
            if (color.Y <= LuminanceMin) return edge;
            var skin = 100 * (1 - Vector3.Distance(Vector3.Normalize(color), Skin));
            // This is the a* coordinate of CIELAB.
            return edge + skin + (500 * (MathF.Cbrt(color.X / 95.047f) - MathF.Cbrt(color.Y / 100)));
        }),
    ];

    private static float[] GetWeights(double sigma)
    {
        var radius = (int)(sigma * Math.Sqrt(-2 * Math.Log(WeightMin)));
        // libvips rounds the weights to twentieths.
        return [.. Enumerable.Range(-radius, (2 * radius) + 1)
            .Select(at => (float)Math.Round(20 * Math.Exp(-at * at / (2 * sigma * sigma))))];
    }

    private static float[] BlurAndTranspose(float[] scores, float[] weights)
    {
        var blurred = new float[scores.Length];
        for (var cell = 0; cell < blurred.Length; cell++)
        {
            var (x, y) = Math.DivRem(cell, Side);
            for (var i = 0; i < weights.Length; i++)
                blurred[cell] += weights[i] * scores[At(x + i - (weights.Length / 2), y)];
        }
        return blurred;
    }

    private static int At(int x, int y) => (Math.Clamp(y, 0, Side - 1) * Side) + Math.Clamp(x, 0, Side - 1);
}
