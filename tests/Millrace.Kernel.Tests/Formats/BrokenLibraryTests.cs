using System.Runtime.Versioning;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using static Millrace.Kernel.Tests.Formats.ReplacedLibraries;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests that an unusable optional library disables only its own format.</summary>
[SupportedOSPlatform("linux")]
[Trait("Suite", "engines")]
public sealed class BrokenLibraryTests(Kernels kernels)
{
    private static readonly Raster Picture = Raster.Noise(32, 24);

    [Fact]
    public async Task Convert_WithUnloadableLibrary_NamesPackageToInstall()
    {
        using var libraries = new ReplacedLibraries(heif: [], jxl: [], pdfium: null);
        await using var running = await libraries.StartAsync();
        var picture = Picture.Png();

        var heic = await running.ConvertAsync(Encoders.Heic(picture));
        var jxl = await running.ConvertAsync(Encoders.Jxl(picture));
        var toHeic = await running.ConvertAsync(picture, "format=heic");
        var toJxl = await running.ConvertAsync(picture, "format=jxl");

        Assert.Equal(
            (ConversionFailure.UnsupportedFormat, ConversionFailure.UnsupportedFormat), (heic.Failure, jxl.Failure));
        Assert.Equal(
            (ConversionFailure.TransformImpossible, ConversionFailure.TransformImpossible),
            (toHeic.Failure, toJxl.Failure));
        Assert.Contains("apt-get install libheif1 libde265-0", heic.Reason, StringComparison.Ordinal);
        Assert.Contains("apt-get install libheif1", toHeic.Reason, StringComparison.Ordinal);
        Assert.Contains("apt-get install libjxl", jxl.Reason, StringComparison.Ordinal);
        Assert.Contains("apt-get install libjxl", toJxl.Reason, StringComparison.Ordinal);
        await AssertDisabledAsync(running, ImageFormat.Heic, ImageFormat.Jxl);
    }

    [Fact]
    public async Task Start_WithUnsupportedVersionsOrMissingFunction_DisablesOnlyThoseFormats()
    {
        using var libraries = new ReplacedLibraries(
            heif: Compile("int heif_get_version_number(void) { return 0x010C0000; }"u8),
            jxl: Compile("int JxlDecoderVersion(void) { return 1002003; }"u8),
            pdfium: Compile("void FPDF_InitLibraryWithConfig(void *settings) {}"u8));

        await using var running = await libraries.StartAsync();

        await AssertDisabledAsync(running, ImageFormat.Heic, ImageFormat.Jxl, ImageFormat.Pdf);
        var problems = string.Join('\n', running.Pool.CodecProblems);
        Assert.All(["1.12.0", "1.2.3", "FPDF"], fact => Assert.Contains(fact, problems, StringComparison.Ordinal));
        var pdf = await running.ConvertAsync(Picture.Encode(MagickFormat.Pdf));
        Assert.Equal(ConversionFailure.UnsupportedFormat, pdf.Failure);
    }

    [Fact]
    public async Task Start_WithLibrariesThatCrash_DisablesOnlyThoseFormats()
    {
        var crashesWhenUsed = Compile(
            """
            int heif_get_version_number(void) { return 0x010F0100; }
            void heif_init(void) {}
            int heif_have_decoder_for_format(void) { return 1; }
            int heif_have_encoder_for_format(void) { return 1; }
            long heif_context_alloc(void) { return *(volatile long *)0; }
            """u8);
        var crashesWhenLoaded = Compile("__attribute__((constructor)) void start(void) { __builtin_trap(); }"u8);
        using var libraries = new ReplacedLibraries(crashesWhenUsed, crashesWhenLoaded, pdfium: null);

        await using var running = await libraries.StartAsync();

        await AssertDisabledAsync(running, ImageFormat.Heic, ImageFormat.Jxl);
    }

    [Fact]
    public async Task Convert_WithoutLibdeflate_GivesTheSamePixels()
    {
        using var libraries = new ReplacedLibraries(heif: [], jxl: [], pdfium: null);
        libraries.Replace("libdeflate.so.0", []);
        await using var running = await libraries.StartAsync();
        var photo = Raster.From(TestFiles.Photo("p2x-kodak5.jpg")).Crop(0, 0, 300, 200).Encode(MagickFormat.Png32);

        Assert.Contains("libdeflate", kernels.Build, StringComparison.Ordinal);
        Assert.DoesNotContain("libdeflate", running.Pool.Build, StringComparison.Ordinal);
        foreach (var query in (string[])["width=200", "width=200&format=jpeg", "width=12", "width=40"])
        {
            using var found = (await running.ConvertAsync(photo, query)).Image;
            Assert.Equal((await kernels.RasterAsync(photo, query)).Rgba, Raster.From(found!.Bytes.ToArray()).Rgba);
        }
    }

    private static async Task AssertDisabledAsync(RunningPool running, params ImageFormat[] formats)
    {
        // The edge and the doctor command derive the supported formats from the build string.
        IReadOnlyList<string> builds = [running.Pool.Build];
        Assert.Equal(ImageFormats.All.Except(formats), KernelBuild.GetInputFormats(builds));
        Assert.Equal(ImageFormats.OutputFormats.Except(formats), KernelBuild.GetOutputFormats(builds));
        Assert.Equal(formats.Length, running.Pool.CodecProblems.Count);
        using var image = (await running.ConvertAsync(Picture.Encode(MagickFormat.Jpeg), "width=16")).Image;
        Assert.Equal(16, image?.Width);
    }
}
