using System.Numerics;
using Millrace.Imaging.Formats.Probing;
using Millrace.Urls;
using Millrace.Urls.ImageSharp;
using SixLabors.ImageSharp;
using SixLabors.ImageSharp.Formats.Jpeg;
using SixLabors.ImageSharp.Metadata.Profiles.Exif;
using SixLabors.ImageSharp.PixelFormats;
using SixLabors.ImageSharp.Processing;
using static System.FormattableString;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>
/// Compares the results of random URLs with those of ImageSharp, whose geometry ImageSharp.Web uses. The color of each
/// pixel of the source is its position.
/// </summary>
public sealed class ImageSharpOracleTests(Kernels kernels)
{
    // The change of color per source pixel. Rounding and different filters must account for less than this.
    private const int Step = 4;

    private static readonly ResizeMode[] Modes =
        [ResizeMode.Crop, ResizeMode.Pad, ResizeMode.BoxPad, ResizeMode.Max, ResizeMode.Min, ResizeMode.Stretch];

    private readonly Random _random = new(100);

    [Theory]
    [InlineData(100)]
    [InlineData(2_000, Traits = ["Suite", "engines"])]
    public async Task RandomUrls_GiveTheSameSize_AndTheSameContentWithinOnePixel(int count)
    {
        var (dialect, failures) = (new ImageSharpDialect(), new List<string>());
        for (var i = 0; i < count; i++)
        {
            var (source, steps) = (CreateGrid(orientation: i % 5 == 0 ? 1 + (i % 8) : 0), CreateSteps());
            var target = $"/a?{string.Join('&', steps.Select(step => step.Query))}&format=png";
            var parsed = dialect.Parse(target, new([], 32) { AllowsUnsigned = true }, new() { BaseUrl = "local:///" });
            var header = ShapeProbe.AddShape(HeaderProbe.Read(source).Value!, source);
            using var expected = Image.Load<Rgba32>(source);
            expected.Mutate(image => image.AutoOrient());
            foreach (var step in steps) expected.Mutate(step.Apply);

            var transform = ((ParsedImageUrl)parsed).Url.ResolveTransform(null, header);
            using var actual = Image.Load<Rgba32>((await kernels.ConvertAsync(source, transform.ToString())).Bytes);

            if (FindDifference(expected, actual) is { } difference)
                failures.Add($"{target} on {header.Format} {header.Width}x{header.Height}: {difference}");
        }
        Assert.True(failures.Count == 0, $"{failures.Count} URLs differ:\n{string.Join('\n', failures.Take(20))}");
    }

    private static string? FindDifference(Image<Rgba32> expected, Image<Rgba32> actual)
    {
        if (expected.Size() != actual.Size()) return $"{actual.Size()} instead of {expected.Size()}";
        for (var y = 1; y < actual.Height - 1; y++)
        {
            for (var x = 1; x < actual.Width - 1; x++)
            {
                if (!IsNear(expected, x, y, actual[x, y])) return $"{actual[x, y]} at {x}, {y} for {expected[x, y]}";
            }
        }
        return null;
    }

    // Returns whether a color is between those of the pixels around a position.
    private static bool IsNear(Image<Rgba32> image, int x, int y, Rgba32 color)
    {
        var (min, max) = (Vector4.One, Vector4.Zero);
        for (var i = 0; i < 9; i++)
        {
            var neighbor = Visible(image[x - 1 + (i % 3), y - 1 + (i / 3)]);
            (min, max) = (Vector4.Min(min, neighbor), Vector4.Max(max, neighbor));
        }
        var error = Vector4.Abs(Visible(color) - Vector4.Clamp(Visible(color), min, max));
        return Math.Max(Math.Max(error.X, error.Y), Math.Max(error.Z, error.W)) * 255 < Step + 0.5;

        static Vector4 Visible(Rgba32 pixel) => pixel.A == 0 ? default : pixel.ToVector4();
    }

    // An orientation of 0 gives a PNG.
    private byte[] CreateGrid(int orientation)
    {
        using var image = new Image<Rgb24>(_random.Next(20, 65), _random.Next(20, 65));
        for (var i = 0; i < image.Width * image.Height; i++)
        {
            var (y, x) = Math.DivRem(i, image.Width);
            image[x, y] = new((byte)(x * Step), (byte)(y * Step), 99);
        }
        using var file = new MemoryStream();
        if (orientation == 0)
        {
            image.SaveAsPng(file);
            return file.ToArray();
        }
        (image.Metadata.ExifProfile = new()).SetValue(ExifTag.Orientation, (ushort)orientation);
        image.SaveAsJpeg(file, new JpegEncoder { Quality = 100, ColorType = JpegColorType.YCbCrRatio444 });
        return file.ToArray();
    }

    private List<UrlStep> CreateSteps()
    {
        var mode = Modes[_random.Next(Modes.Length)];
        List<UrlStep> steps = [CreateResize(mode)];
        if (Toss())
            steps.Insert(_random.Next(2), new("bgcolor=0,255,255", image => image.BackgroundColor(Color.Cyan)));
        // The dialect reports that it cannot crop after padding.
        if (Toss()) steps.Insert(mode is ResizeMode.Pad or ResizeMode.BoxPad || Toss() ? 0 : steps.Count, CreateCrop());
        return steps;
    }

    private UrlStep CreateResize(ResizeMode mode)
    {
        var (width, height) = _random.Next(4) switch
        {
            0 => (_random.Next(8, 90), 0),
            1 => (0, _random.Next(8, 90)),
            _ => (_random.Next(8, 90), _random.Next(8, 90)),
        };
        var options = new ResizeOptions { Size = new(width, height), Mode = mode };
        options.Position = (AnchorPositionMode)_random.Next(9);
        var query = $"Width={width}&height={height}&rmode={mode}&ranchor={options.Position}";
        if (_random.Next(3) == 0)
        {
            var focus = new PointF(_random.Next(101) / 100f, _random.Next(101) / 100f);
            (options.CenterCoordinates, query) = (focus, Invariant($"rxy={focus.X},{focus.Y}&{query}"));
        }
        if (_random.Next(3) == 0) (options.PadColor, query) = (Color.Orange, query + "&rcolor=orange");
        return new(query, image => image.Resize(options));
    }

    private UrlStep CreateCrop()
    {
        var (left, top, right, bottom) = (Next(), Next(), Next(), Next());
        return new(Invariant($"cc={left},{top},{right},{bottom}"), image =>
        {
            var (width, height) = image.GetCurrentSize();
            var area = RectangleF.FromLTRB(left * width, top * height, (1 - right) * width, (1 - bottom) * height);
            image.Crop(Rectangle.Intersect(Rectangle.Round(area), new(0, 0, width, height)));
        });

        float Next() => _random.Next(300) / 1_000f;
    }

    private bool Toss() => _random.Next(2) == 1;

    private sealed record UrlStep(string Query, Action<IImageProcessingContext> Apply);
}
