namespace Millrace.Kernel.Tests.Samples;

/// <summary>Reference downscaler that applies a Lanczos-3 filter in linear light.</summary>
internal static class ReferenceScaler
{
    private const int Lobes = 3;
    private const int Channels = 4;

    private static readonly double[] Light = [.. Enumerable.Range(0, 256).Select(value => ToLight(value / 255.0))];

    public static Raster Resize(Raster source, int width, int height)
    {
        var light = source.Rgba.Select(value => Light[value]).ToArray();
        var narrow = Scaled(light, source.Height, source.Width * Channels, source.Width, width, Channels);
        var small = Scaled(narrow, 1, narrow.Length, source.Height, height, width * Channels);
        return new Raster(width, height, [.. small.Select(ToByte)]);
    }

    // Resamples each row from count to wanted samples. Each sample consists of several consecutive values.
    private static double[] Scaled(double[] from, int rows, int rowLength, int count, int wanted, int numbers)
    {
        var result = new double[rows * wanted * numbers];
        var ratio = (double)count / wanted;
        for (var i = 0; i < wanted; i++)
        {
            var center = (i + 0.5) * ratio;
            var (first, last) = ((int)(center - (Lobes * ratio)), (int)(center + (Lobes * ratio)));
            var weights = Enumerable.Range(first, last - first + 1)
                .Select(at => (At: Math.Clamp(at, 0, count - 1), Weight: Lanczos((at + 0.5 - center) / ratio)))
                .ToArray();
            var sum = weights.Sum(one => one.Weight);
            for (var row = 0; row < rows; row++)
            {
                var target = result.AsSpan(((row * wanted) + i) * numbers, numbers);
                foreach (var (at, weight) in weights)
                {
                    var source = from.AsSpan((row * rowLength) + (at * numbers), numbers);
                    for (var n = 0; n < numbers; n++) target[n] += source[n] * (weight / sum);
                }
            }
        }
        return result;
    }

    private static double Lanczos(double x)
    {
        if (x == 0) return 1;
        var angle = Math.PI * x;
        return Math.Abs(x) >= Lobes ? 0 : Lobes * Math.Sin(angle) * Math.Sin(angle / Lobes) / (angle * angle);
    }

    private static double ToLight(double value) =>
        value <= 0.04045 ? value / 12.92 : Math.Pow((value + 0.055) / 1.055, 2.4);

    private static byte ToByte(double light)
    {
        var value = light <= 0.0031308 ? light * 12.92 : (1.055 * Math.Pow(light, 1 / 2.4)) - 0.055;
        return (byte)Math.Round(Math.Clamp(value, 0, 1) * 255);
    }
}
