using ImageMagick;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Tests the formats and the pixels of imgix URLs against imgix's documentation.</summary>
public sealed class ImgixRenderingTests(QueryDialectServer server) : IClassFixture<QueryDialectServer>
{
    [Theory]
    [InlineData("rgb", "auto=compress", "progressive jpeg")]
    [InlineData("opaque-rgba", "auto=compress", "progressive jpeg")]
    [InlineData("palette", "auto=compress", "progressive jpeg")]
    [InlineData("transparent", "auto=compress", "transparent png")]
    [InlineData("transparent", "auto=compress&bg=fff", "progressive jpeg")]
    [InlineData("rgb", "auto=compress,format", "progressive jpeg")]
    [InlineData("transparent", "auto=compress,format", "transparent png8")]
    [InlineData("rgb", "auto=compress&fm=png", "progressive jpeg")]
    [InlineData("rgb", "auto=compress&fm=webp", "webp")]
    [InlineData("rgb", "auto=compress&mask=ellipse", "transparent png")]
    [InlineData("rgb", "auto=compress&pad=5", "transparent png")]
    [InlineData("rgb", "auto=compress&h=300&fit=fill&fill=solid", "progressive jpeg")]
    [InlineData("jpeg", "auto=compress&mask=ellipse", "progressive jpeg")]
    [InlineData("animation", "auto=compress", "gif")]
    [InlineData("rgb", "q=45", "png")]
    [InlineData("jpeg", "q=75", "progressive jpeg")]
    [InlineData("jpeg", "jpg-progressive=false", "jpeg")]
    public async Task Format_IsTheDocumentedOne(string source, string query, string expected)
    {
        server.AddFile(source, CreateSource(source));

        using var result = await GetAsync($"{source}?w=300&{query}");

        string[] traits =
        [
            result.Interlace is Interlace.Jpeg or Interlace.Png ? "progressive " : "",
            result.IsOpaque ? "" : "transparent ",
            result.Format.ToString().ToLowerInvariant(),
            result.GetAttribute("png:IHDR.color-type-orig") == "3" ? "8" : "",
        ];
        Assert.Equal(expected, string.Concat(traits));
    }

    // The result is compared with the center of the whole image, after ImageMagick has turned and scaled it.
    [Theory]
    [InlineData("w=300&rot=180", 180, 0.5, 300, 200)]
    [InlineData("w=300&rot=90", -90, 0.75, 300, 200)]
    [InlineData("w=100&h=100&fit=crop&rot=270", 90, 0.25, 100, 100)]
    [InlineData("w=300&rot=10", -10, 0.634, 300, 200)]
    [InlineData("w=300&rot=10&flip=h", -10, 0.634, 300, 200)]
    [InlineData("h=300&rot=10&orient=90", 80, 0.634, 200, 300)]
    public async Task Rot_TurnsCounterclockwiseAndCoversTheFrame(
        string query, int degrees, double scale, uint width, uint height)
    {
        using var expected = new MagickImage(server.Photo);
        if (query.Contains("flip", StringComparison.Ordinal)) expected.Flop();
        expected.Rotate(degrees);
        expected.ResetPage();
        expected.Resize((uint)Math.Round(expected.Width * scale), 0);
        expected.Crop(width, height, Gravity.Center);
        expected.ResetPage();

        using var result = await GetAsync("photo.png?" + query);

        Assert.Equal((width, height, true), (result.Width, result.Height, result.IsOpaque));
        // After a rotation, a blur would read the background color beyond the edges.
        expected.VirtualPixelMethod = VirtualPixelMethod.Edge;
        result.Blur(0, 2);
        expected.Blur(0, 2);
        Assert.InRange(expected.Compare(result, ErrorMetric.RootMeanSquared, Channels.RGB), 0, 0.02);
    }

    [Theory]
    [InlineData("mask=ellipse", 0, 0)]
    [InlineData("mask=ellipse&bg=00f", 0, 0)]
    [InlineData("mask=ellipse&mask-bg=00f", 255, 255)]
    [InlineData("mask=ellipse&fm=jpg", 255, 255)]
    public async Task EllipseMask_ReplacesOnlyTheOutside(string query, int alpha, int blue)
    {
        using var result = await GetAsync("photo.png?w=300&" + query);

        using var pixels = result.GetPixels();
        var (outside, inside) = (pixels.GetPixel(20, 20).ToColor()!, pixels.GetPixel(150, 3).ToColor()!);
        Assert.Equal((alpha, 255), (outside.A, inside.A));
        Assert.InRange(outside.B * outside.A / 255, blue - 3, blue);
    }

    private byte[] CreateSource(string kind)
    {
        using var image = new MagickImage(server.Photo);
        if (kind == "transparent")
        {
            image.HasAlpha = true;
            image.Extent(610, 400, MagickColors.Transparent);
        }
        if (kind == "animation")
        {
            using var frames = new MagickImageCollection(
                [new MagickImage(MagickColors.Red, 30, 20), new MagickImage(MagickColors.Blue, 30, 20)]);
            return frames.ToByteArray(MagickFormat.Gif);
        }
        return image.ToByteArray(kind switch
        {
            "rgb" => MagickFormat.Png24,
            "palette" => MagickFormat.Png8,
            "jpeg" => MagickFormat.Jpeg,
            _ => MagickFormat.Png32,
        });
    }

    private async Task<MagickImage> GetAsync(string target)
    {
        using var response = await server.Client.GetAsync("/ix/" + target, Cancel);
        Assert.DoesNotContain(response.Headers, header => header.Key == "Millrace-Warning");
        return new(await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(Cancel));
    }
}
