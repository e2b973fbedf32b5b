using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// A transform of a <see cref="VectorScene"/>, and the steps that produce the correct result from another renderer's
/// output. The numbers are literals, so that they do not depend on the geometry code under test.
/// </summary>
/// <param name="Full">The size at which the other renderer draws the whole scene.</param>
internal sealed record VectorCase(string Transform, (int Width, int Height) Full)
{
    public static IReadOnlyList<VectorCase> All { get; } =
    [
        new("", (96, 72)),
        new("width=48", (48, 36)),
        new("width=203", (203, 152)),
        new("width=100&dpr=2", (200, 150)),
        new("width=200&height=90", (120, 90)),
        new("width=240&height=72&fit=fill", (240, 72)),
        new("height=216&fit=stretch", (96, 216)),
        new("width=150&height=150&fit=cover", (200, 150)) { Region = new(25, 0, 150, 150) },
        new("width=192&height=60&fit=cover&gravity=south", (192, 144)) { Region = new(0, 84, 192, 60) },
        new("width=60&height=144&fit=cover&gravity=25%25,50%25", (192, 144)) { Region = new(18, 0, 60, 144) },
        new("width=192&height=100&fit=auto&gravity=north", (192, 144)) { Region = new(0, 0, 192, 100) },
        new("width=144&height=144&fit=cover-down", (192, 144)) { Region = new(24, 0, 144, 144) },
        new("width=192&height=200&fit=contain", (192, 144)) { Margins = new(28, 0, 28, 0) },
        new("width=200&height=72&extend=true&gravity=east", (96, 72)) { Margins = new(0, 0, 0, 104) },
        new("width=200&height=100&extend-ratio=true", (133, 100)) { Margins = new(0, 34, 0, 33) },
        new("min-width=192", (192, 144)),
        new("zoom=10&side-limit=192", (192, 144)),
        new("zoom=1.5,2.5", (144, 180)),
        new("density=2&padding=1,2,3,4", (192, 144)) { Margins = new(2, 4, 6, 8) },
        new("crop=20,10,50,40", (96, 72)) { Region = new(20, 10, 50, 40) },
        new("crop=40,24,12,10&width=192", (1536, 1152)) { Region = new(640, 384, 192, 160) },
        new("crop=50%25,25%25&density=3", (288, 216)) { Region = new(72, 81, 144, 54) },
        new("crop=40,30&gravity=south-east&zoom=4", (384, 288)) { Region = new(224, 168, 160, 120) },
        new("crop=60,60&crop-ratio=2&width=180", (288, 216)) { Region = new(54, 63, 180, 90) },
        new("trim=10", (96, 72)) { Region = new(12, 6, 72, 48) },
        new("trim=10&width=216", (288, 216)) { Region = new(36, 18, 216, 144) },
        new("trim=10&trim-equal=vertical&density=2", (192, 144)) { Region = new(24, 12, 144, 120) },
        new("trim=10&crop=10,10,30,20&zoom=5", (480, 360)) { Region = new(110, 80, 150, 100) },
        new("rotate=90&width=144", (192, 144)) { Rotate = 90 },
        new("rotate=180&crop=0,0,48,36&zoom=3", (288, 216)) { Region = new(0, 0, 144, 108), Rotate = 180 },
        new("rotate=90&width=144&height=100&fit=cover&gravity=north", (192, 144))
            { Region = new(0, 0, 100, 144), Rotate = 90 },
        new("rotate=270&width=144&height=100&fit=cover&gravity=north", (192, 144))
            { Region = new(92, 0, 100, 144), Rotate = 270 },
        new("rotate=90&zoom=1,2", (192, 72)) { Rotate = 90 },
        new("flip=vertical&density=2", (192, 144)) { Flip = Flip.Vertical },
        new("flip=horizontal&width=100&height=144&fit=cover&gravity=west", (192, 144))
            { Region = new(92, 0, 100, 144), Flip = Flip.Horizontal },
        new("rotate=90&flip=vertical&width=144&height=100&fit=cover&gravity=north", (192, 144))
            { Region = new(92, 0, 100, 144), Rotate = 90, Flip = Flip.Vertical },
    ];

    /// <summary>The part of the drawn scene that is kept.</summary>
    public PixelRectangle Region { get; init; } = new(0, 0, Full.Width, Full.Height);

    private int Rotate { get; init; }

    private Flip Flip { get; init; }

    private Padding Margins { get; init; }

    /// <summary>Rotates, flips and pads the other renderer's image of <see cref="Region"/>.</summary>
    public Raster Finish(Raster region)
    {
        using MagickImage image = region.ToMagick();
        image.Rotate(Rotate);
        if (Flip == Flip.Horizontal) image.Flop();
        if (Flip == Flip.Vertical) image.Flip();
        var inner = Raster.From(image);
        var (top, right, bottom, left) = Margins;
        return Raster.Paint(left + inner.Width + right, top + inner.Height + bottom, (x, y) =>
            x < left || y < top || x >= left + inner.Width || y >= top + inner.Height
                ? ColorAssert.Clear
                : inner[x - left, y - top]);
    }
}
