using System.Runtime.Versioning;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>
/// Simulates a machine without libheif and libjxl by putting empty files with their names first on the library path.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed class MissingLibraryTests : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("millrace-missing-");
    private RunningPool _running = null!;

    public async ValueTask InitializeAsync()
    {
        foreach (var name in Enumerable.Range(7, 14).Select(version => $"libjxl.so.0.{version}").Append("libheif.so.1"))
            File.WriteAllBytes(Path.Combine(_directory.FullName, name), []);
        var program = KernelProgram.Find(TestFiles.ProductionKernel);
        var script = Path.Combine(_directory.FullName, "kernel");
        File.WriteAllText(
            script,
            $"#!/bin/sh\nLD_LIBRARY_PATH='{_directory.FullName}' exec '{program.Path}' "
            + $"{string.Join(' ', program.Arguments.Select(argument => $"'{argument}'"))} \"$@\"\n");
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _running = await RunningPool.StartAsync(new KernelPoolOptions
        {
            Kernels = 1,
            KernelPath = script,
            StartTimeout = TimeSpan.FromMinutes(2),
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _running.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Convert_WithoutLibrary_NamesPackageToInstall()
    {
        var picture = Raster.Noise(32, 24).Png();

        var heic = await _running.ConvertAsync(Encoders.Heic(picture));
        var jxl = await _running.ConvertAsync(Encoders.Jxl(picture));
        var toHeic = await _running.ConvertAsync(picture, "format=heic");
        var toJxl = await _running.ConvertAsync(picture, "format=jxl");

        Assert.Equal(
            (ConversionFailure.UnsupportedFormat, ConversionFailure.UnsupportedFormat), (heic.Failure, jxl.Failure));
        Assert.Equal(
            (ConversionFailure.TransformImpossible, ConversionFailure.TransformImpossible),
            (toHeic.Failure, toJxl.Failure));
        Assert.Contains("apt-get install libheif1 libde265-0", heic.Reason, StringComparison.Ordinal);
        Assert.Contains("apt-get install libheif1", toHeic.Reason, StringComparison.Ordinal);
        Assert.Contains("apt-get install libjxl", jxl.Reason, StringComparison.Ordinal);
        Assert.Contains("apt-get install libjxl", toJxl.Reason, StringComparison.Ordinal);

        // The edge and the doctor command derive the supported formats from the build string.
        IReadOnlyList<string> builds = [_running.Pool.Build];
        Assert.Equal(ImageFormats.All.Except([ImageFormat.Heic, ImageFormat.Jxl]), KernelBuild.GetInputFormats(builds));
        Assert.Equal(ImageFormats.OutputFormats.Except([ImageFormat.Heic, ImageFormat.Jxl]),
            KernelBuild.GetOutputFormats(builds));
    }
}
