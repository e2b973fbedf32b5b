using System.Globalization;
using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>
/// Tests that the JPEG fast path matches libvips in quality and error handling. A request for the embedded
/// thumbnail is always scaled by libvips, so the tests send each request with and without that option.
/// </summary>
public sealed class JpegFastPathTests(Kernels kernels)
{
    private const string ThroughLibvips = "&thumbnail=true";

    /// <summary>Maximum SSIM loss for any one photograph, and for the average of all patterns.</summary>
    private const double LossMax = 0.005;

    /// <summary>
    /// Maximum SSIM loss for any one pattern of saturated colors that is finer than the output resolution. When scaling
    /// overshoots, the fast path clips each plane separately, which dims the pixels next to an edge.
    /// </summary>
    private const double PatternLossMax = 0.07;

    private static readonly string[] Samplings = ["4:2:0", "4:2:2", "4:4:4", "4:4:0"];

    [Theory]
    [InlineData("width=300", "jpeg")]
    [InlineData("width=300", "webp")]
    [InlineData("width=420&height=300&fit=cover&gravity=north", "jpeg")]
    [Trait("Length", "long")]
    public async Task Photographs_MatchLibvipsQuality(string transform, string format)
    {
        var gains = new SsimComparison();
        foreach (var photo in TestFiles.Photos.Where((_, i) => i % 3 == 0))
        {
            await AddAsync(gains, TestFiles.Photo(photo), $"{transform}&format={format}", photo);
        }
        gains.AssertLossWithin(LossMax);
    }

    /// <summary>
    /// This ratio is typical of a phone photograph scaled to 300 pixels. Only the mean of each block is used.
    /// </summary>
    [Fact]
    [Trait("Length", "long")]
    public async Task Photographs_ReducedThirteenTimes_MatchLibvipsQuality()
    {
        var gains = new SsimComparison();
        foreach (var photo in TestFiles.Photos.Where((_, i) => i % 2 == 0))
        {
            var source = TestFiles.Photo(photo);
            using var image = new MagickImage(source);
            image.AutoOrient();
            var width = string.Create(CultureInfo.InvariantCulture, $"width={image.Width / 13.33:0}&format=jpeg");
            await AddAsync(gains, source, width, photo);
        }
        gains.AssertLossWithin(LossMax);
    }

    [Fact]
    public async Task Patterns_MatchLibvipsQuality()
    {
        var gains = new SsimComparison();
        foreach (var pattern in new[] { "text", "lines", "rings", "edges" })
        {
            foreach (var sampling in new[] { "4:2:0", "4:4:4" })
            {
                var (source, name) = (Encode(Draw(pattern), sampling), $"{pattern}, {sampling}");
                foreach (var width in new[] { 90, 150, 260 })
                {
                    await AddAsync(gains, source, $"width={width}&format=jpeg", name);
                }
            }
        }
        gains.AssertLossWithin(PatternLossMax, LossMax);
    }

    [Fact]
    public async Task AnySizeAndSampling_MatchesLibvips()
    {
        var random = new Random(12);
        for (var i = 0; i < 40; i++)
        {
            var (width, height) = (random.Next(20, 200), random.Next(20, 200));
            var sampling = Samplings[i % Samplings.Length];
            var source = Encode(
                Raster.Paint(width, height, (x, y) => new((byte)(x * 250 / width), (byte)(y * 250 / height), 99)),
                sampling);
            var transform = $"width={random.Next(9, width)}&format=jpeg&quality={random.Next(70, 100)}";

            var found = await kernels.RasterAsync(source, transform);

            var error = found.Error(await kernels.RasterAsync(source, transform + ThroughLibvips));
            Assert.True(error < 4, $"{width} × {height}, {sampling}, {transform}: error {error}");
        }
    }

    [Fact]
    public async Task DamagedFiles_FailAsWithLibvips()
    {
        var source = Encode(Raster.Noise(90, 70), "4:2:0");
        var (random, judged) = (new Random(5), 0);
        for (var i = 0; i < 150; i++)
        {
            var damaged = source.ToArray();
            damaged[random.Next(2, source.Length)] ^= (byte)(1 << random.Next(8));
            if (i % 5 == 0) damaged = damaged[..random.Next(damaged.Length)];

            var found = await kernels.TryAsync(damaged, "width=30&format=jpeg");
            var expected = await kernels.TryAsync(damaged, "width=30&format=jpeg" + ThroughLibvips);

            found.Image?.Dispose();
            expected.Image?.Dispose();
            Assert.Equal((expected.Failure, expected.Reason), (found.Failure, found.Reason));
            if (found.Failure is not null) judged++;
        }
        Assert.InRange(judged, 20, 149);
    }

    [Theory]
    [InlineData(80, "4:2:0")]
    [InlineData(95, "4:4:4")]
    public async Task Quality_UsesSameTablesAndSamplingOnBothPaths(int quality, string sampling)
    {
        var (source, transform) = (TestFiles.Photo("p16-fossa.jpg"), $"width=200&format=jpeg&quality={quality}");

        var found = await kernels.ConvertAsync(source, transform);
        var expected = await kernels.ConvertAsync(source, transform + ThroughLibvips);

        Assert.Equal(ReadQuantizationTables(expected.Bytes), ReadQuantizationTables(found.Bytes));
        using var image = new MagickImage(found.Bytes);
        Assert.Equal(sampling == "4:2:0" ? "2x2,1x1,1x1" : "1x1,1x1,1x1", image.GetAttribute("jpeg:sampling-factor"));
        Assert.InRange(found.Bytes.Length, expected.Bytes.Length * 0.9, expected.Bytes.Length * 1.1);
    }

    private async Task AddAsync(SsimComparison gains, byte[] source, string transform, string name)
    {
        var found = await kernels.RasterAsync(source, transform);
        var other = await kernels.RasterAsync(source, transform + ThroughLibvips);
        Assert.NotEqual(other.Rgba, found.Rgba);
        using var upright = new MagickImage(source);
        upright.AutoOrient();
        var ideal = Ideal(Raster.From(upright), found.Width, found.Height);

        gains.Add(
            $"{name}, {transform}", StructuralSimilarity.Ssim(ideal, found), StructuralSimilarity.Ssim(ideal, other));
    }

    // For fit=cover, the reference keeps the top of the image, which matches gravity=north.
    private static Raster Ideal(Raster source, int width, int height)
    {
        var scale = Math.Max((double)width / source.Width, (double)height / source.Height);
        var (wide, high) = ((int)Math.Round(source.Width * scale), (int)Math.Round(source.Height * scale));
        return ReferenceScaler.Resize(source, wide, high).Crop((wide - width) / 2, 0, width, height);
    }

    private static Raster Draw(string pattern) => Raster.Paint(520, 390, (x, y) => pattern switch
    {
        // Red letter strokes on blue, so that most of the detail is in the chroma planes.
        "text" => (x % 11 < 3 || y % 17 < 3) && (x / 40 % 2 == 0) ? ColorAssert.Red : ColorAssert.Blue,
        "lines" => (x + (y / 3)) % 19 == 0 || y % 23 == 0 ? ColorAssert.Black : ColorAssert.White,
        "rings" => Gray(Math.Cos(((x * x) + (y * y)) / 900.0)),
        _ => (x / 65 + (y / 65)) % 2 == 0 ? ColorAssert.Green : new(200, 0, 120),
    });

    private static Color Gray(double wave)
    {
        var value = (byte)(127 + (120 * wave));
        return new(value, value, value);
    }

    private static byte[] Encode(Raster raster, string sampling)
    {
        using var image = raster.ToMagick();
        image.Quality = 92;
        image.Settings.SetDefine(MagickFormat.Jpeg, "sampling-factor", sampling);
        return image.ToByteArray(MagickFormat.Jpeg);
    }

    /// <summary>Collects the SSIM of the fast path and of libvips for each image.</summary>
    private sealed class SsimComparison
    {
        private readonly List<(string What, double Ours, double Libvips)> _all = [];

        public void Add(string what, double ours, double libvips) => _all.Add((what, ours, libvips));

        /// <summary>Asserts that the SSIM loss is within the limits, both for each image and on average.</summary>
        public void AssertLossWithin(double lossMax, double averageMax = 0)
        {
            var gains = _all.Select(one => one.Ours - one.Libvips).ToArray();
            var lines = _all.Select(one => $"{one.What}: {one.Ours:0.0000}, through libvips {one.Libvips:0.0000}");
            var isGood = gains.Average() >= -averageMax && gains.Min() >= -lossMax;
            Assert.True(isGood, $"Average SSIM difference: {gains.Average():0.0000}\n{string.Join('\n', lines)}");
        }
    }

    // Returns the concatenated contents of all quantization table segments.
    private static byte[] ReadQuantizationTables(byte[] jpeg)
    {
        var steps = new List<byte>();
        for (var at = 2; jpeg[at + 1] != 0xDA;)
        {
            var length = (jpeg[at + 2] << 8) | jpeg[at + 3];
            if (jpeg[at + 1] == 0xDB) steps.AddRange(jpeg.AsSpan(at + 4, length - 2));
            at += 2 + length;
        }
        return [.. steps];
    }
}
