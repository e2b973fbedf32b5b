using System.Globalization;
using System.Text;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Tests that Chromium shows the files of Millrace's own encoders as ImageMagick decodes them, for random sizes,
/// contents and qualities.
/// </summary>
[Trait("Length", "long")]
[Trait("Suite", "engines")]
public sealed class EncoderConformanceTests(Kernels kernels)
{
    private const int CellSide = 128;
    private const int Columns = 6;

    private static readonly string[] Formats = ["jpeg", "webp", "avif"];
    private static readonly int[] Cases = [.. Enumerable.Range(0, 4 * Columns)];

    // The decoders upsample chroma differently.
    private static readonly Tolerance Limit = new(3, 8, 8);

    [Fact]
    public Task Results_LookTheSameInChromium()
    {
        (int Seed, byte[][] Files, Raster Image)? sheet = null;
        return ConformanceTable.RunAsync("encoders-chromium", Cases, GetFormat, async (index, seed) =>
        {
            if (sheet?.Seed != seed) sheet = await CreateSheetAsync(seed);
            var expected = Raster.From(sheet.Value.Files[index]);
            var shown = sheet.Value.Image.Crop(
                index % Columns * CellSide, index / Columns * CellSide, expected.Width, expected.Height);
            return ImageComparison.FindMismatch(expected, shown, Limit);
        });
    }

    private static string GetFormat(int index) => Formats[index % Formats.Length];

    // The luma is noise in half of the image, and the colors are smooth everywhere.
    private static Raster Paint(Random random)
    {
        var (width, height) = (random.Next(1, CellSide), random.Next(1, CellSide));
        return Raster.Paint(width, height, (x, y) =>
        {
            var luma = x > y ? random.Next(100) : (x + y) / 3;
            return new((byte)(luma + x), (byte)(luma + 60), (byte)(luma + y));
        });
    }

    private async Task<(int, byte[][], Raster)> CreateSheetAsync(int seed)
    {
        var (random, files) = (new Random(seed), new byte[Cases.Length][]);
        var page = new StringBuilder("<!DOCTYPE html><style>img{position:absolute}</style>");
        foreach (var index in Cases)
        {
            var query = FormattableString.Invariant($"format={GetFormat(index)}&quality={random.Next(20, 101)}");
            files[index] = (await kernels.ConvertAsync(Paint(random).Encode(MagickFormat.Bmp3), query)).Bytes;
            page.Append(
                CultureInfo.InvariantCulture,
                $"""
                <img style="left:{index % Columns * CellSide}px;top:{index / Columns * CellSide}px"
                 src="data:image/{GetFormat(index)};base64,{Convert.ToBase64String(files[index])}">
                """);
        }
        return (seed, files, Browser.TakeScreenshot(page.ToString(), Columns * CellSide, Columns * CellSide));
    }
}
