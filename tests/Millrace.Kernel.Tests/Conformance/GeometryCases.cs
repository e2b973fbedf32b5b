using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>A geometric transform and its expected result, which is calculated without Millrace's geometry.</summary>
/// <param name="Query">The transform.</param>
/// <param name="Expect">Returns the expected result for the upright source image.</param>
/// <param name="Resamples">Whether the image is scaled, so that the result depends on the resampling filter.</param>
internal sealed record GeometryCase(string Query, Func<Raster, Raster> Expect, bool Resamples = true);

/// <summary>Every geometric option, for an image with a white frame.</summary>
internal static class GeometryCases
{
    private const int Frame = 16;
    private const string Box = "width=40&height=40";

    public static IReadOnlyList<GeometryCase> All { get; } = [.. Fits(), .. Scales(), .. Crops(), .. Canvases()];

    /// <summary>Paints a dark, asymmetric image in a white frame. The dimensions are random and can be odd.</summary>
    /// <param name="multiple">The number by which both dimensions are divisible.</param>
    public static Raster Paint(int seed, int multiple)
    {
        var random = new Random(seed);
        var (width, height) =
            (random.Next(130, 170) / multiple * multiple, random.Next(90, 120) / multiple * multiple);
        return Raster.Paint(width, height, (x, y) =>
            Math.Min(x, y) < Frame || x >= width - Frame || y >= height - Frame
                ? ColorAssert.White
                : new Color((byte)(120 * x / width), (byte)(120 * y / height), (byte)(x < width / 3 ? 120 : 20)));
    }

    private static GeometryCase[] Fits() =>
    [
        new("width=50", image => Resize(image, "50x")),
        new("height=21", image => Resize(image, "x21")),
        new("width=15", image => Resize(image, "15x")),
        new(Box, image => Resize(image, "40x40")),
        new(Box + "&fit=fill", image => Resize(image, "40x40!")),
        new("width=50&fit=stretch", image => Resize(image, $"50x{image.Height}!")),
        new(Box + "&fit=cover", image => Place(Resize(image, "40x40^"), 40, 40)),
        new(Box + "&fit=cover-down", image => Place(Resize(image, "40x40^"), 40, 40)),
        new(Box + "&fit=auto", image =>
            image.Width >= image.Height ? Place(Resize(image, "40x40^"), 40, 40) : Resize(image, "40x40")),
        new(Box + "&fit=cover&gravity=west", image => Place(Resize(image, "40x40^"), 40, 40, x: 0)),
        new(Box + "&fit=cover&gravity=south-east", image => Place(Resize(image, "40x40^"), 40, 40, x: 1, y: 1)),
        new(Box + "&fit=contain", image => Place(Resize(image, "40x40"), 40, 40)),
        new("width=400&fit=scale-down", image => image, Resamples: false),
    ];

    private static GeometryCase[] Scales() =>
    [
        new("width=200&enlarge=true", image => Resize(image, "200x")),
        new("width=200&height=50&fit=fill&enlarge=true", image => Resize(image, "200x50!")),
        new("width=30&dpr=2", image => Resize(image, "60x")),
        new("width=20&density=3", image => Resize(image, "60x")),
        new("width=40&zoom=1.5", image => Resize(image, "60x")),
        new("side-limit=70", image => Resize(image, "70x70")),
        new("min-width=180", image => Resize(image, "180x")),
    ];

    private static GeometryCase[] Crops() =>
    [
        new("crop=7,5,61,43", image => image.Crop(7, 5, 61, 43), Resamples: false),
        new("crop=7,5,61,43&width=30", image => Resize(image.Crop(7, 5, 61, 43), "30x")),
        new("crop=61,43&gravity=south-west", image => Place(image, 61, 43, x: 0, y: 1), Resamples: false),
        new("crop=80,60&crop-ratio=1&crop-gravity=east", image => Place(image, 60, 60, x: 1), Resamples: false),
        new("trim=70", Trim, Resamples: false),
        new("trim=70&crop=0,0,50,30&rotate=90", image => Rotate(Trim(image).Crop(0, 0, 50, 30), 90), Resamples: false),
        new("rotate=90", image => Rotate(image, 90), Resamples: false),
        new("rotate=180", image => Rotate(image, 180), Resamples: false),
        new("rotate=270&width=30", image => Resize(Rotate(image, 270), "30x")),
        new("flip=horizontal", image => Edit(image, magick => magick.Flop()), Resamples: false),
        new("rotate=90&flip=vertical", image => Edit(Rotate(image, 90), magick => magick.Flip()), Resamples: false),
    ];

    private static GeometryCase[] Canvases() =>
    [
        new("width=181&height=175&extend=true", image => Place(image, 181, 175), Resamples: false),
        new(Box + "&extend=true&extend-gravity=south", image => Place(Resize(image, "40x40"), 40, 40, y: 1)),
        new("width=300&height=300&extend-ratio=true", image => Place(
            image, Math.Max(image.Width, image.Height), Math.Max(image.Width, image.Height)), Resamples: false),
        new("padding=1,2,3,4", image => Shift(image, image.Width + 6, image.Height + 4, 4, 1), Resamples: false),
        new("width=20&height=20&fit=fill&padding=3&dpr=2", image => Place(Resize(image, "40x40!"), 52, 52)),
    ];

    private static Raster Resize(Raster image, string geometry) => Edit(image, magick =>
    {
        magick.FilterType = FilterType.Lanczos;
        magick.Resize(new MagickGeometry(geometry));
    });

    private static Raster Rotate(Raster image, int degrees) => Edit(image, magick => magick.Rotate(degrees));

    // Removes the outer rows and columns that resemble the first pixel.
    private static Raster Trim(Raster image)
    {
        var content = Enumerable.Range(0, image.Width * image.Height)
            .Select(i => (X: i % image.Width, Y: i / image.Width))
            .Where(at => !ColorAssert.IsNear(image[0, 0], image[at.X, at.Y], 70)).ToList();
        var (left, top) = (content.Min(at => at.X), content.Min(at => at.Y));
        return image.Crop(left, top, content.Max(at => at.X) + 1 - left, content.Max(at => at.Y) + 1 - top);
    }

    private static Raster Edit(Raster image, Action<MagickImage> edit)
    {
        using var magick = image.ToMagick();
        edit(magick);
        return Raster.From(magick);
    }

    // Crops or extends an image. The position is 0 for the left or top edge, and 1 for the opposite edge.
    private static Raster Place(Raster image, int width, int height, double x = 0.5, double y = 0.5) =>
        Shift(image, width, height, (int)((width - image.Width) * x), (int)((height - image.Height) * y));

    private static Raster Shift(Raster image, int width, int height, int left, int top) =>
        Raster.Paint(width, height, (x, y) => x >= left && x < left + image.Width && y >= top && y < top + image.Height
            ? image[x - left, y - top]
            : ColorAssert.Clear);
}
