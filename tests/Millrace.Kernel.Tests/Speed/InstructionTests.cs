using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Speed;

/// <summary>
/// Detects performance regressions by counting the instructions that the native kernel executes, which do not depend on
/// machine load. After an intended change, update the expected count with the value from the failure message.
/// </summary>
public sealed partial class InstructionTests(Kernels kernels)
{
    private const double DifferenceMax = 0.03;

    // Both runs include the one-time setup cost, so the setup cancels out in their difference.
    private const int Once = 1;
    private const int More = 2;

    private static readonly TimeSpan ValgrindTimeout = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData("p10-wine.jpg", "width=300", 40.8)]
    [InlineData("p01-aitzgorri.jpg", "width=400&format=webp", 49.2)]
    [InlineData("other/kodak23.png", "width=400&format=webp", 77.3)]
    public async Task Conversion_ExecutesExpectedInstructionCount(
        string photo, string transform, double millions)
    {
        var found = await MeasureAsync(TestFiles.PhotoPath(photo), transform);

        Assert.True(
            Math.Abs((found / millions) - 1) <= DifferenceMax,
            string.Create(CultureInfo.InvariantCulture, $"{photo}, {transform}: {found:0.0} million instructions; ")
            + string.Create(CultureInfo.InvariantCulture, $"expected {millions:0.0} million on x64 with AVX2."));
    }

    // The counts of the system's codecs depend on their versions, so they are compared with the libvips pipeline.
    [Theory]
    [Trait("Length", "long")]
    [InlineData("avif", "width=150&format=jpeg", 0.5)]
    [InlineData("heic", "width=150&format=jpeg", 0.8)]
    [InlineData("jpeg", "width=300&format=avif", 0.9)]
    public async Task SystemCodec_ExecutesFewerInstructionsThanLibvips(string format, string transform, double ratioMax)
    {
        var directory = Directory.CreateTempSubdirectory("millrace-instructions-");
        try
        {
            var path = Path.Combine(directory.FullName, "source." + format);
            var source = await kernels.ConvertAsync(TestFiles.Photo("p2x-kodak5.jpg"), "format=" + format);
            await File.WriteAllBytesAsync(path, source.Bytes, TestContext.Current.CancellationToken);

            var ratio = await MeasureAsync(path, transform) / await MeasureAsync(path, transform + "&metadata=keep");

            Assert.InRange(ratio, 0.01, ratioMax);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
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
