using System.Text;

namespace Millrace.Imaging.Info;

/// <summary>
/// Encodes a BlurHash (blurha.sh), a blurred placeholder of about 20 characters that consists of cosine coefficients in
/// linear light. Transparent pixels are composited over white.
/// </summary>
public static class Blurhash
{
    private const string Digits =
        "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz#$%*+,-.:;=?@[]^_{|}~";

    private const int Steps = 19;

    /// <summary>Computes the BlurHash of an image.</summary>
    /// <param name="pixels">A small image. The cost is proportional to the number of pixels and components.</param>
    /// <param name="across">The number of horizontal components, 1 to 9.</param>
    /// <param name="down">The number of vertical components, 1 to 9.</param>
    public static string Encode(PixelView pixels, int across, int down)
    {
        var light = ToLinear(pixels);
        var factors = new List<(double Red, double Green, double Blue)>();
        for (var y = 0; y < down; y++)
        {
            for (var x = 0; x < across; x++) factors.Add(ComputeCoefficient(light, pixels.Width, pixels.Height, x, y));
        }
        var text = new StringBuilder();
        Write(text, across - 1 + (down - 1) * 9, 1);
        var varying = factors.Skip(1).ToList();
        var most = varying.SelectMany(each => new[] { each.Red, each.Green, each.Blue }).Select(Math.Abs)
            .DefaultIfEmpty(0).Max();
        var scale = varying.Count == 0 ? 0 : (int)Math.Clamp(Math.Floor(most * 166 - 0.5), 0, 82);
        Write(text, scale, 1);
        var (red, green, blue) = factors[0];
        Write(text, (ToSrgb(red) << 16) + (ToSrgb(green) << 8) + ToSrgb(blue), 4);
        foreach (var each in varying)
        {
            var limit = (scale + 1) / 166d;
            var (r, g, b) = (Quantize(each.Red / limit), Quantize(each.Green / limit), Quantize(each.Blue / limit));
            Write(text, (r * Steps + g) * Steps + b, 2);
        }
        return text.ToString();
    }

    private static double[] ToLinear(PixelView pixels)
    {
        var light = new double[3 * pixels.Count];
        for (var i = 0; i < pixels.Count; i++)
        {
            var pixel = pixels[i];
            light[3 * i] = ToLinear(pixel.R, pixel.A);
            light[3 * i + 1] = ToLinear(pixel.G, pixel.A);
            light[3 * i + 2] = ToLinear(pixel.B, pixel.A);
        }
        return light;
    }

    private static (double Red, double Green, double Blue) ComputeCoefficient(
        double[] light, int width, int height, int x, int y)
    {
        var (red, green, blue) = (0d, 0d, 0d);
        for (var row = 0; row < height; row++)
        {
            var down = Math.Cos(Math.PI * y * row / height);
            for (var column = 0; column < width; column++)
            {
                var weight = down * Math.Cos(Math.PI * x * column / width);
                var at = 3 * (row * width + column);
                red += weight * light[at];
                green += weight * light[at + 1];
                blue += weight * light[at + 2];
            }
        }
        var scale = (x == 0 && y == 0 ? 1d : 2d) / (width * height);
        return (red * scale, green * scale, blue * scale);
    }

    private static double ToLinear(byte value, byte alpha)
    {
        var seen = (value * alpha + 255d * (255 - alpha)) / (255 * 255);
        return seen <= 0.04045 ? seen / 12.92 : Math.Pow((seen + 0.055) / 1.055, 2.4);
    }

    private static int ToSrgb(double value)
    {
        var light = Math.Clamp(value, 0, 1);
        return (int)((light <= 0.0031308 ? light * 12.92 : 1.055 * Math.Pow(light, 1 / 2.4) - 0.055) * 255 + 0.5);
    }

    // The square root gives small values finer quantization steps.
    private static int Quantize(double share) =>
        (int)Math.Clamp(Math.Floor(Math.Sign(share) * Math.Sqrt(Math.Abs(share)) * 9 + 9.5), 0, Steps - 1);

    private static void Write(StringBuilder text, int value, int length)
    {
        for (var i = length - 1; i >= 0; i--)
            text.Append(Digits[value / (int)Math.Pow(Digits.Length, i) % Digits.Length]);
    }
}
