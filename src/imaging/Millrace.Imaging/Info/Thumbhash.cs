namespace Millrace.Imaging.Info;

/// <summary>
/// Encodes a ThumbHash (evanw.github.io/thumbhash), a blurred placeholder of about 25 bytes that includes the aspect
/// ratio and transparency. The hash consists of cosine coefficients of luminance, two chroma channels and alpha.
/// </summary>
public static class Thumbhash
{
    /// <summary>Computes the ThumbHash of an image.</summary>
    /// <param name="pixels">An image of at most 100 × 100 pixels, as the specification requires.</param>
    public static byte[] Encode(PixelView pixels)
    {
        var average = Average(pixels, out var hasAlpha);
        var (lightness, yellow, red, alpha) = SplitChannels(pixels, average);
        var (width, height) = (pixels.Width, pixels.Height);
        var finest = hasAlpha ? 5 : 7;
        var across = Side(width);
        var down = Side(height);
        var l = ChannelCoefficients.Compute(lightness, width, height, Math.Max(3, across), Math.Max(3, down));
        var p = ChannelCoefficients.Compute(yellow, width, height, 3, 3);
        var q = ChannelCoefficients.Compute(red, width, height, 3, 3);
        var isWide = width > height;
        var bytes = new List<byte>();
        Put(Round(63 * l.Constant) | Round(31.5 + 31.5 * p.Constant) << 6 | Round(31.5 + 31.5 * q.Constant) << 12
            | Round(31 * l.Scale) << 18 | (hasAlpha ? 1 << 23 : 0), 3);
        Put((isWide ? down : across) | Round(63 * p.Scale) << 3 | Round(63 * q.Scale) << 9 | (isWide ? 1 << 15 : 0), 2);
        List<double> varying = [.. l.Varying, .. p.Varying, .. q.Varying];
        if (hasAlpha)
        {
            var a = ChannelCoefficients.Compute(alpha, width, height, 5, 5);
            Put(Round(15 * a.Constant) | Round(15 * a.Scale) << 4, 1);
            varying.AddRange(a.Varying);
        }
        for (var i = 0; i < varying.Count; i += 2)
            Put(Round(15 * varying[i]) | (i + 1 < varying.Count ? Round(15 * varying[i + 1]) << 4 : 0), 1);
        return [.. bytes];

        int Side(int length) => Math.Max(1, Round((double)finest * length / Math.Max(width, height)));

        void Put(int value, int count)
        {
            for (var i = 0; i < count; i++) bytes.Add((byte)(value >> (8 * i)));
        }
    }

    private static int Round(double value) => (int)Math.Floor(value + 0.5);

    private static (double Red, double Green, double Blue) Average(PixelView pixels, out bool hasAlpha)
    {
        var (red, green, blue, alpha) = (0d, 0d, 0d, 0d);
        for (var i = 0; i < pixels.Count; i++)
        {
            var (pixel, opacity) = (pixels[i], pixels[i].A / 255d);
            (red, green) = (red + opacity / 255 * pixel.R, green + opacity / 255 * pixel.G);
            (blue, alpha) = (blue + opacity / 255 * pixel.B, alpha + opacity);
        }
        hasAlpha = alpha < pixels.Count;
        return alpha == 0 ? default : (red / alpha, green / alpha, blue / alpha);
    }

    // Transparent pixels are composited over the average color.
    private static (double[] Lightness, double[] Yellow, double[] Red, double[] Alpha) SplitChannels(
        PixelView pixels, (double Red, double Green, double Blue) below)
    {
        var (lightness, yellow) = (new double[pixels.Count], new double[pixels.Count]);
        var (redness, alpha) = (new double[pixels.Count], new double[pixels.Count]);
        for (var i = 0; i < pixels.Count; i++)
        {
            var (pixel, opacity) = (pixels[i], pixels[i].A / 255d);
            var red = below.Red * (1 - opacity) + opacity / 255 * pixel.R;
            var green = below.Green * (1 - opacity) + opacity / 255 * pixel.G;
            var blue = below.Blue * (1 - opacity) + opacity / 255 * pixel.B;
            (lightness[i], yellow[i]) = ((red + green + blue) / 3, (red + green) / 2 - blue);
            (redness[i], alpha[i]) = (red - green, opacity);
        }
        return (lightness, yellow, redness, alpha);
    }

    /// <summary>The cosine coefficients of one channel.</summary>
    /// <param name="Constant">The DC coefficient, which is the channel's average.</param>
    /// <param name="Varying">The AC coefficients, normalized to the range 0 to 1, where 0.5 represents zero.</param>
    /// <param name="Scale">The largest AC magnitude before normalization.</param>
    private sealed record ChannelCoefficients(double Constant, double[] Varying, double Scale)
    {
        public static ChannelCoefficients Compute(double[] channel, int width, int height, int across, int down)
        {
            var (constant, varying) = (0d, new List<double>());
            for (var y = 0; y < down; y++)
            {
                for (var x = 0; x * down < across * (down - y); x++)
                {
                    var factor = ComputeCoefficient(channel, width, height, x, y);
                    if (x == 0 && y == 0) constant = factor;
                    else varying.Add(factor);
                }
            }
            var scale = varying.Select(Math.Abs).DefaultIfEmpty(0).Max();
            return new(constant, [.. varying.Select(each => scale == 0 ? each : 0.5 + 0.5 / scale * each)], scale);
        }

        private static double ComputeCoefficient(double[] channel, int width, int height, int x, int y)
        {
            var sum = 0d;
            for (var row = 0; row < height; row++)
            {
                var down = Math.Cos(Math.PI / height * y * (row + 0.5));
                for (var column = 0; column < width; column++)
                    sum += channel[row * width + column] * Math.Cos(Math.PI / width * x * (column + 0.5)) * down;
            }
            return sum / (width * height);
        }
    }
}
