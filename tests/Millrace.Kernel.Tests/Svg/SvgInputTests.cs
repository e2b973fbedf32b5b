using System.IO.Compression;
using System.Text;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using static Millrace.Kernel.Tests.Svg.SvgDrawings;

namespace Millrace.Kernel.Tests.Svg;

/// <summary>Tests the preparation of SVG. <see cref="SvgBrowserTests"/> compares the drawings with Chromium.</summary>
public sealed class SvgInputTests(Kernels kernels)
{
    public static TheoryData<string> Drawings => [.. Red.Keys];

    [Theory]
    [MemberData(nameof(Drawings))]
    public async Task Convert_DrawsTheFeatureWithoutWarnings(string name)
    {
        var outcome = await kernels.TryAsync(Red[name], "");

        using var image = outcome.Image;
        Assert.True(image is not null, outcome.Reason);
        Assert.Equal((96, 48, ImageWarnings.None), (image.Width, image.Height, image.Warnings));
        ColorAssert.Near(ColorAssert.Red, Raster.From(image.Bytes.ToArray())[40, 24], 4);
    }

    [Theory]
    [InlineData("width='210mm' height='297mm'")]
    [InlineData("width='100.4' height='50.5'")]
    [InlineData("width='100%' viewBox='5 5 40.5 30'")]
    [InlineData("height='3em' viewBox='0 0 4 3' style='width:9px'")]
    [InlineData("width='100'")]
    [InlineData("")]
    public async Task Convert_HasTheProbedSize(string root)
    {
        var svg = Create("<rect x='9' width='9' height='9'/>", root);

        var result = await kernels.ConvertAsync(svg, "");

        Assert.Equal(HeaderProbe.Read(svg).Value, new(ImageFormat.Svg, result.Width, result.Height));
    }

    [Theory]
    [InlineData("24000 12000", 300)]
    [InlineData("4e9 2e9", 300)]
    [InlineData("1.5 .6", 240)]
    public async Task Convert_WithExtremeViewBox_KeepsTheAspectRatio(string box, int height)
    {
        var svg = Create("<rect width='50%' height='100%' fill='red'/>", $"viewBox='0 0 {box}'");

        var found = await kernels.RasterAsync(svg, "width=600");

        Assert.Equal((600, height), (found.Width, found.Height));
        ColorAssert.Near(ColorAssert.Red, found[298, height - 1]);
        ColorAssert.Near(ColorAssert.Clear, found[301, 0]);
    }

    [Fact]
    public async Task Convert_WithSvgz_ReadsSourceAndWatermark()
    {
        using var file = new MemoryStream();
        using (var gzip = new GZipStream(file, CompressionLevel.Fastest)) gzip.Write(Red["root variable"]);

        ColorAssert.Near(ColorAssert.Red, (await kernels.RasterAsync(file.ToArray(), ""))[40, 24]);
        ColorAssert.Near(
            ColorAssert.Red, (await kernels.RasterAsync(Create(""), "watermark=upload", file.ToArray()))[40, 24]);
    }

    [Theory]
    [InlineData("<foreignObject width='9' height='9'/>", "svg-foreign-object")]
    [InlineData("<foreignObject requiredExtensions='urn:editor'/><a href='page.html'/>", null)]
    [InlineData("<text><textPath href='#p'>a</textPath></text>", "svg-text-path")]
    [InlineData("<text rotate='20'>..</text>", "svg-text-position")]
    [InlineData("<image href='a.png'/><script/>", "svg-external-reference, svg-script")]
    [InlineData("<g style='fill:url(a.svg#b)'/>", "svg-external-reference")]
    [InlineData("<use href='data:image/svg+xml,%3Csvg/%3E#a'/>", "svg-external-reference")]
    [InlineData("<image href='data:image/webp;base64,AAAA'/>", "svg-embedded-image")]
    [InlineData("<style>@font-face{font-family:a}</style>", "svg-font")]
    [InlineData("<style>[a]{--a:red}g{fill:var(--a)}</style>", "svg-css-variable")]
    [InlineData("<use href='#a' style='--a:red'/><g id='a' fill='var(--a)'/>", "svg-css-variable")]
    [InlineData("<g style='--a:oklch(60% .2 30);fill:var(--a)'/>", "svg-css")]
    [InlineData("<g style='mix-blend-mode:plus-lighter'/>", "svg-css")]
    [InlineData("<style>svg{rotate:20deg}</style><rect width='9' height='9'/>", "svg-css")]
    [InlineData("<style>[a]{transform-origin:center}</style>", "svg-css")]
    [InlineData("<g style='rotate:20deg;transform:translate(20%);mask-image:url(#a)'/>", null)]
    [InlineData("<rect width='50vw'/>", "svg-css")]
    [InlineData("<style>:is(a,g){fill:red}</style>", "svg-css")]
    [InlineData("<style>svg{g{fill:red}}</style>", "svg-css")]
    [InlineData("<style>@scope (svg){g{fill:red}}</style>", "svg-css")]
    [InlineData("<text style='text-transform:none;word-spacing:0px'/><stop offset='1'/>", null)]
    [InlineData("<set attributeName='x' to='1'/>", "svg-animation")]
    public async Task Convert_WithUnsupportedFeature_Warns(string content, string? codes)
    {
        using var image = (await kernels.TryAsync(Create(content), "on-damage=keep")).Image;

        Assert.Equal(codes, image!.Warnings.ToText());
    }

    [Fact]
    public async Task Convert_WithForeignObjectInSwitch_DrawsTheFallback()
    {
        var svg = Create($"<switch><foreignObject {Box}/><rect {Box} fill='red'/></switch>");

        ColorAssert.Near(ColorAssert.Red, (await kernels.RasterAsync(svg, ""))[40, 24]);
    }

    [Fact]
    public async Task Convert_WithExponentialVariables_StopsAndWarns()
    {
        var levels = Enumerable.Range(0, 15)
            .Select(level => $"--v{level}:{string.Concat(Enumerable.Repeat($"var(--v{level + 1}) ", 9))};");
        var svg = Styled($"svg{{{string.Concat(levels)}--v15:{new string('a', 999)}}}", "<g fill='var(--v0)'/>");

        using var image = (await kernels.TryAsync(svg, "")).Image;

        Assert.Equal(ImageWarnings.SvgCssVariable, image!.Warnings);
    }

    [Fact]
    public async Task Convert_WithEmbeddedTiffOrLargeImage_DrawsIt()
    {
        byte[] padded = [.. Raster.Paint(96, 48, (_, _) => ColorAssert.Red).Png(), .. new byte[8_000_000]];

        ColorAssert.Near(ColorAssert.Red, (await kernels.RasterAsync(Create(Embed(MagickFormat.Tiff)), ""))[40, 24]);
        ColorAssert.Near(ColorAssert.Red, (await kernels.RasterAsync(Create(Embed(padded)), ""))[40, 24]);
    }

    [Theory]
    [InlineData(MagickFormat.Png32)]
    [InlineData(MagickFormat.Jpeg)]
    [InlineData(MagickFormat.WebP)]
    public async Task Convert_WithTruncatedEmbeddedImage_Warns(MagickFormat format)
    {
        var file = Raster.Noise(96, 48).Encode(format);

        using var image = (await kernels.TryAsync(Create(Embed(file[..(file.Length / 2)])), "on-damage=keep")).Image;

        Assert.Equal(ImageWarnings.SvgEmbeddedImage, image!.Warnings);
    }

    [Fact]
    public async Task Convert_WithEmbeddedDecompressionBomb_IsRejected()
    {
        var outcome = await kernels.TryAsync(Create(Embed(BadImage.WidePng(65_535, 65_535))), "");

        Assert.Equal(ConversionFailure.TooManyPixels, outcome.Failure);
    }

    [Fact]
    public async Task Convert_WithExternalEntity_DoesNotReadIt()
    {
        var svg = $"<!DOCTYPE svg [<!ENTITY e SYSTEM '{TestFiles.Root}/LICENSE'>]><svg><text>&e;</text></svg>";

        var result = await kernels.ConvertAsync(Encoding.UTF8.GetBytes(svg), "format=svg");

        Assert.EndsWith("<text></text></svg>", Encoding.UTF8.GetString(result.Bytes), StringComparison.Ordinal);
    }
}
