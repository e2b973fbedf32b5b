using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Compares every combination of crop, rotation and mirroring with the result of libheif's tool.</summary>
[Trait("Suite", "engines")]
public sealed class HeifGeometryTests(Kernels kernels)
{
    private static readonly ExternalTool HeifConvert = new("heif-convert", "libheif-examples");

    private static readonly Raster Picture =
        Raster.Paint(128, 96, (x, y) => new Color((byte)(2 * x), (byte)(2 * y), 90));

    private static readonly Lazy<byte[]> Heic =
        new(() => Encoders.Heic(Picture.Encode(MagickFormat.Png24), "-q", "95"));

    private static readonly Lazy<byte[]> Avif = new(() => Encoders.Avif([Picture], "--yuv 420"));

    public static MatrixTheoryData<string, bool, int> Cases => new(["heic", "avif"], [false, true], [-1, 0, 1]);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Convert_AppliesAllProperties(string format, bool isCropped, int mirror)
    {
        for (byte turns = 0; turns < 4; turns++)
        {
            List<(string, byte[])> properties = [("irot", [turns])];
            if (isCropped) properties.Insert(0, ("clap", HeicFile.CreateAperture(80, 60, -10, 6)));
            if (mirror >= 0) properties.Add(("imir", [(byte)mirror]));
            var file = HeicFile.WithProperties(format == "heic" ? Heic.Value : Avif.Value, properties);
            var expected = HeifConvert.Run(file, "a." + format, "a.png", "a." + format, "a.png");

            foreach (var query in (string[])["format=png", "width=30&format=jpeg&quality=95"])
            {
                ImageComparison.AssertMatches(
                    await kernels.RasterAsync(expected, query), await kernels.RasterAsync(file, query), new(2, 6, 6));
            }
        }
    }
}
