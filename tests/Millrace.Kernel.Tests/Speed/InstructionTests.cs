using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Engines;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Speed;

/// <summary>
/// Detects performance regressions by counting the instructions that the native kernel executes, which do not depend on
/// machine load. After an intended change, update the expected count with the value from the failure message.
/// </summary>
[Trait("Suite", "engines")]
public sealed partial class InstructionTests(Kernels kernels)
{
    private const double DifferenceMax = 0.03;

    // libvips both scales and encodes with these options.
    private const string ThroughLibvips = "&metadata=keep&resampling=lanczos2";

    // Both runs include the one-time setup cost, so the setup cancels out in their difference.
    private const int Once = 1;
    private const int More = 2;

    private const double Dav1dRatioMax = 0.5;

    // libvips decodes AVIF with libaom too, so this route saves only the conversion to RGB.
    private const double LibaomRatioMax = 0.85;

    private static readonly TimeSpan ValgrindTimeout = TimeSpan.FromMinutes(5);

    private delegate nint GetText();

    [Theory]
    [InlineData("p10-wine.jpg", "width=300", 35.7)]
    [InlineData("p01-aitzgorri.jpg", "width=400&format=webp", 48.1)]
    [InlineData("p01-aitzgorri.jpg", "width=100", 13.5, Traits = ["Length", "long"])]
    [InlineData("p01-aitzgorri.jpg", "width=400&progressive=true&metadata=copyright&sharpen=1", 32.5)]
    [InlineData("p01-aitzgorri.jpg", "crop=203,101,901,601&width=300&padding=15", 31.2, Traits = ["Length", "long"])]
    [InlineData("p01-aitzgorri.jpg", "width=200&height=200&fit=cover&gravity=smart", 32.8, Traits = ["Length", "long"])]
    [InlineData("p2x-kodak23.jpg", "", 31.4, Traits = ["Length", "long"])]
    [InlineData("other/kodak23.png", "width=400&format=webp", 67.9, Traits = ["Length", "long"])]
    public async Task Conversion_ExecutesExpectedInstructionCount(
        string photo, string transform, double millions)
    {
        var found = await MeasureAsync(TestFiles.PhotoPath(photo), transform);

        Assert.True(
            Math.Abs((found / millions) - 1) <= DifferenceMax,
            string.Create(CultureInfo.InvariantCulture, $"{photo}, {transform}: {found:0.0} million instructions; ")
            + string.Create(CultureInfo.InvariantCulture, $"expected {millions:0.0} million on x64 with AVX2."));
    }

    // These counts depend on the versions of the system's codecs, or on a generated file. They are compared with the
    // libvips pipeline.
    [Theory]
    [Trait("Length", "long")]
    [InlineData("heic", "width=150&format=jpeg", 0.8)]
    [InlineData("jpeg", "width=300&format=avif", 0.9)]
    [InlineData("webp", "width=300", 0.6)]
    [InlineData("p3", "width=300", 0.4)]
    [InlineData("transparent", "width=150&format=webp", 0.85)]
    [InlineData("transparent", "width=300&format=png", 0.8)]
    [InlineData("animated", "width=150&format=webp", 0.95)]
    public async Task Source_ExecutesFewerInstructionsThanLibvips(string kind, string transform, double ratioMax) =>
        Assert.InRange(await CompareAsync(kind, transform), 0.01, ratioMax);

    // The system selects the bound, so a kernel that fails to use an installed dav1d exceeds it.
    [Fact]
    [Trait("Length", "long")]
    public async Task Avif_ExecutesFewerInstructionsThanLibvips() => Assert.InRange(
        await CompareAsync("avif", "width=150&format=jpeg"), 0.01, HasStrictDav1d() ? Dav1dRatioMax : LibaomRatioMax);

    private static bool HasStrictDav1d()
    {
        if (!NativeLibrary.TryLoad("libdav1d.so.7", out var library)) return false;
        var function = NativeLibrary.GetExport(library, "dav1d_version");
        var getVersion = Marshal.GetDelegateForFunctionPointer<GetText>(function);
        return Version.Parse(Marshal.PtrToStringUTF8(getVersion())!.Split('-')[0]) >= new Version(1, 4);
    }

    private async Task<double> CompareAsync(string kind, string transform)
    {
        var directory = Directory.CreateTempSubdirectory("millrace-instructions-");
        try
        {
            var path = Path.Combine(directory.FullName, "source." + kind);
            await File.WriteAllBytesAsync(path, await CreateSourceAsync(kind), TestContext.Current.CancellationToken);

            return await MeasureAsync(path, transform) / await MeasureAsync(path, transform + ThroughLibvips);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private async Task<byte[]> CreateSourceAsync(string kind)
    {
        var jpeg = TestFiles.Photo("p2x-kodak5.jpg");
        if (kind is not ("p3" or "transparent" or "animated"))
            return (await kernels.ConvertAsync(jpeg, "format=" + kind)).Bytes;
        var photo = Raster.From(jpeg);
        if (kind == "transparent")
            return Raster.Paint(300, 200, (x, y) => photo[x, y] with { Alpha = (byte)Math.Min(x, 255) }).Png();
        using var frames = new MagickImageCollection(
            Enumerable.Range(0, 3).Select(i => photo.Crop(20 * i, 0, 500, 300).ToMagick()));
        if (kind == "animated") return frames.ToByteArray(MagickFormat.Gif);
        frames[0].SetProfile(new ColorProfile(TestIccProfiles.P3NamedSrgb()));
        return frames[0].ToByteArray(MagickFormat.Jpeg);
    }

    // Returns the millions of instructions for one conversion.
    private static async Task<double> MeasureAsync(string path, string transform)
    {
        var counts = await Task.WhenAll(CountAsync(Once, path, transform), CountAsync(More, path, transform));
        return (counts[1] - counts[0]) / 1e6 / (More - Once);
    }

    private static async Task<long> CountAsync(int times, string path, string transform)
    {
        var start = new ProcessStartInfo("valgrind", [
            "--tool=callgrind", "--callgrind-out-file=/dev/null", TestFiles.NativeFaultyKernel, "repeat",
            times.ToString(CultureInfo.InvariantCulture), path, transform]);
        // A fixed generation 0 size makes garbage collections equally frequent on every machine.
        start.Environment["DOTNET_GCgen0size"] = "0x4000000";
        var result = await ChildProcess.RunAsync(start, ValgrindTimeout);
        Assert.True(result.ExitCode == 0, result.Errors);
        return long.Parse(Collected().Match(result.Errors).Groups[1].ValueSpan, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"Collected : (\d+)")]
    private static partial Regex Collected();
}
