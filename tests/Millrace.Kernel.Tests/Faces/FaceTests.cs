using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Faces;

/// <summary>The drawings have a bright disk in the middle, which attracts a smart crop.</summary>
[Trait("Suite", "engines")]
public sealed class FaceTests(Kernels kernels)
{
    private const string Crop = "fit=cover&gravity=face";

    // The last face is 2% of the width, which only the largest scale can find.
    private static readonly (int X, int Y, int Size)[] People = [(200, 190, 170), (1_330, 240, 130), (1_000, 120, 30)];
    private static readonly byte[] Svg = Portraits.Svg(1_500, 900, People);
    private static readonly Raster Scene = Raster.From(Svg);
    private static readonly byte[] Jpeg = Scene.Encode(MagickFormat.Jpeg);

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    [InlineData(7)]
    public async Task Inspect_WithFaces_ListsEachInTheUprightImage(int orientation)
    {
        var faces = await FindAsync(Store(orientation));

        Assert.Equal(People.Length, faces.Count);
        Assert.All(People, person => Assert.Contains(faces, face =>
            Math.Abs(((face.Left + (face.Width / 2)) * Scene.Width) - person.X) < person.Size * 0.15
            && Math.Abs(((face.Top + (face.Height / 2)) * Scene.Height) - person.Y) < person.Size * 0.3
            && Math.Abs((face.Width * Scene.Width / person.Size) - 1) < 0.25));
    }

    [Fact]
    public async Task Inspect_WithoutFaces_ListsNone() =>
        Assert.Empty(await FindAsync(Portraits.Svg(900, 600)));

    [Theory]
    [InlineData("jpeg", "width=200&height=600", 50, 0, 300, 900)]
    [InlineData("png", "width=200&height=600", 50, 0, 300, 900)]
    [InlineData("svg", "width=200&height=600", 50, 0, 300, 900)]
    [InlineData("turned", "width=200&height=600", 50, 0, 300, 900)]
    [InlineData("jpeg", "width=750&height=200", 0, 30, 1_500, 400)]
    [InlineData("jpeg", "width=400&height=400&crop=400,400", 0, 20, 400, 400)]
    [InlineData("svg", "width=400&height=400&crop=400,400", 0, 20, 400, 400)]
    [InlineData("jpeg", "width=200&height=600&crop=750,0,750,900", 1_180, 0, 300, 900)]
    [InlineData("jpeg", "width=100&height=100&face-zoom=1", 55, 60, 290, 290)]
    [InlineData("svg", "width=100&height=100&face-zoom=1", 55, 60, 290, 290)]
    public async Task Convert_WithFaceGravity_ShowsTheMainFace(
        string source, string size, int x, int y, int width, int height)
    {
        var file = source switch { "jpeg" => Jpeg, "png" => Scene.Png(), "svg" => Svg, _ => Store(6) };

        var result = await kernels.RasterAsync(file, $"{size}&{Crop}&format=png");

        var (left, top) = Locate(result, width, height);
        Assert.InRange(left, x - 25, x + 25);
        Assert.InRange(top, y - 25, y + 25);
    }

    [Theory]
    [InlineData(6, "auto-orient=false", 90)]
    [InlineData(1, "rotate=90", 270)]
    public async Task Convert_WithSidewaysResult_StillShowsTheFace(int orientation, string turn, int back)
    {
        var result = await kernels.ConvertAsync(Store(orientation), $"width=600&height=200&{Crop}&{turn}");

        var upright = await kernels.RasterAsync(result.Bytes, $"rotate={back}&format=png");
        Assert.InRange(Locate(upright, 300, 900).X, 25, 75);
    }

    // The blurred figure resembles a large face, but only before the rotation.
    [Fact]
    public async Task Convert_WithARotationThatTurnsTheImageUpright_IgnoresFacesOfTheOtherOrientation()
    {
        using var image = Raster.From(Portraits.Svg(1_200, 600, (300, 300, 160))).ToMagick();
        using var decoy = Raster.From(Portraits.Svg(600, 600, (300, 300, 300))).ToMagick();
        decoy.Rotate(180);
        decoy.Blur(0, 32);
        image.Composite(decoy, 600, 0);
        image.Rotate(180);

        var result = await kernels.RasterAsync(Raster.From(image).Png(), "face-crop=2&rotate=180&format=png");

        Assert.InRange(result.Width, 280, 360);
    }

    // The face is 100 pixels wide. The expected values are fractions of the result.
    [Theory]
    [InlineData("face-crop=2", 0.5, 0.5, 0.5)]
    [InlineData("face-crop=2&crop=0,0,50,50&trim=10", 0.5, 0.5, 0.5)]
    [InlineData("face-crop=2&width=200&height=100&fit=cover", 0.5, 0.5, 0.22)]
    [InlineData("face-crop=3&face-position=30%25,60%25&flip=horizontal", 0.3, 0.6, 0.33)]
    [InlineData("face-crop=3&face-position=south-east,20,10%25&width=200", 0.73, 0.73, 0.33)]
    [InlineData("face-crop=3&face-position=proportional", 0.4, 0.5, 0.33)]
    [InlineData(Crop + "&width=200&height=400&face-position=west&flip=horizontal", 0.21, 0.5, 0.25)]
    [InlineData("gravity=face&crop=400,400&face-position=east&flip=horizontal", 0.79, 0.5, 0.25)]
    public async Task Convert_WithFaceCropOrPosition_FramesTheFace(string transform, double x, double y, double width)
    {
        var svg = Portraits.Svg(1_200, 800, (420, 400, 100));
        var raster = Raster.From(svg);
        foreach (var source in (byte[][])[svg, raster.Encode(MagickFormat.Jpeg), raster.Encode(MagickFormat.Tiff)])
        {
            var face = Assert.Single(await FindAsync((await kernels.ConvertAsync(source, transform)).Bytes));

            Assert.Equal(x, face.Left + (face.Width / 2), tolerance: 0.06);
            Assert.Equal(y, face.Top + (face.Height / 2), tolerance: 0.06);
            Assert.Equal(width, face.Width, tolerance: 0.06);
        }
    }

    [Fact]
    public async Task Convert_WithFaceCrop_KeepsTheFacesThatFit()
    {
        var all = await kernels.ConvertAsync(Jpeg, "face-crop=1.1");
        var narrow = await kernels.ConvertAsync(Jpeg, "face-crop=2&width=200&height=400&fit=cover");
        var none = await kernels.ConvertAsync(Portraits.Svg(900, 600), "face-crop=2&crop=70,50");

        Assert.InRange(all.Width, 1_350, 1_470);
        Assert.InRange(Assert.Single(await FindAsync(narrow.Bytes)).Width, 0.44, 0.56);
        Assert.Equal((70, 50), (none.Width, none.Height));
    }

    [Fact]
    public async Task Convert_InSeveralSizes_ShowsTheSameArea()
    {
        var largest = await kernels.ConvertAsync(Jpeg, $"width=400&height=800&{Crop}&format=png");

        foreach (var width in (int[])[24, 100, 250])
        {
            var size = $"width={width}&height={2 * width}&format=png";
            var expected = await kernels.RasterAsync(largest.Bytes, size);
            Assert.InRange(expected.Error(await kernels.RasterAsync(Jpeg, $"{size}&{Crop}")), 0, 4);
        }
    }

    [Fact]
    public async Task Convert_WithZoomButWithoutEnlarge_KeepsTheRequestedSize()
    {
        var result = await kernels.ConvertAsync(Jpeg, $"width=500&height=500&{Crop}&face-zoom=1");

        Assert.Equal((500, 500), (result.Width, result.Height));
    }

    [Fact]
    public async Task Convert_WithoutFaces_EqualsTheSmartCrop()
    {
        var (photo, size) = (TestFiles.Photo("p11-bridge.jpg"), "width=100&height=300&fit=cover");

        var result = await kernels.ConvertAsync(photo, size + "&gravity=face");

        Assert.Equal((await kernels.ConvertAsync(photo, size + "&gravity=smart")).Bytes, result.Bytes);
        Assert.NotEqual((await kernels.ConvertAsync(photo, size)).Bytes, result.Bytes);
    }

    [Theory]
    [InlineData(1, "", 0)]
    [InlineData(8, "", 0)]
    [InlineData(6, "&auto-orient=false", 90)]
    public async Task Convert_WithBlurFaces_BlursEveryFaceAndNothingElse(int orientation, string options, int back)
    {
        var result = await kernels.ConvertAsync(Store(orientation), $"blur-faces=20&format=png{options}");

        var upright = await kernels.RasterAsync(result.Bytes, $"rotate={back}");
        Assert.All(People, person => Assert.InRange(GetDetail(upright, person) / GetDetail(Scene, person), 0, 0.4));
        Assert.InRange(upright.Crop(400, 350, 700, 550).Error(Scene.Crop(400, 350, 700, 550)), 0, 1);

        static double GetDetail(Raster image, (int X, int Y, int Size) face) =>
            image.Crop(face.X - (face.Size / 2), face.Y - (face.Size / 4), face.Size, face.Size / 2).Sharpness();
    }

    [Fact]
    public async Task Convert_WithBlurFacesInAnAnimation_IsRejected()
    {
        using var frames = new MagickImageCollection([Raster.Noise(9, 9).ToMagick(), Raster.Noise(9, 9, 2).ToMagick()]);
        var gif = frames.ToByteArray(MagickFormat.Gif);

        Assert.Equal(ConversionFailure.TransformImpossible, (await kernels.TryAsync(gif, "blur-faces=5")).Failure);
        Assert.Equal(1, (await kernels.ConvertAsync(gif, "blur-faces=5&animation=first")).Frames);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3_000, 2)]
    [InlineData(2, 3_000)]
    public async Task Convert_WithAnExtremeShape_Succeeds(int width, int height)
    {
        var gray = Raster.Paint(width, height, (x, y) => new Color(9, 9, 9, (byte)(x + y))).Encode(MagickFormat.Png);

        Assert.Equal(1, (await kernels.ConvertAsync(gray, $"width=1&height=1&{Crop}&blur-faces=1")).Width);
    }

    private async Task<IReadOnlyList<FaceBox>> FindAsync(byte[] file) =>
        (await kernels.DescribeAsync(file, new(InfoParts.Faces, 0, 0, 0))).Faces!;

    // Returns a JPEG that shows the scene upright if its orientation is applied.
    private static byte[] Store(int orientation)
    {
        using var image = Scene.ToMagick();
        if (orientation == 7) image.Transverse();
        else image.Rotate(orientation switch { 6 => 270, 8 => 90, _ => 0 });
        return Oriented.Jpeg(Raster.From(image), orientation);
    }

    // Returns the position of the area of the scene that looks most like a result.
    private static (int X, int Y) Locate(Raster result, int width, int height)
    {
        const int Step = 10, Samples = 24;
        return (
            from x in Enumerable.Range(0, ((Scene.Width - width) / Step) + 1)
            from y in Enumerable.Range(0, ((Scene.Height - height) / Step) + 1)
            select (X: x * Step, Y: y * Step)).MinBy(place => Enumerable.Range(0, Samples * Samples).Sum(sample =>
            {
                var (u, v) = (((sample % Samples) + 0.5) / Samples, ((sample / Samples) + 0.5) / Samples);
                var shown = result[(int)(u * result.Width), (int)(v * result.Height)];
                var actual = Scene[place.X + (int)(u * width), place.Y + (int)(v * height)];
                return Math.Abs(shown.Red - actual.Red) + Math.Abs(shown.Blue - actual.Blue);
            }));
    }
}
