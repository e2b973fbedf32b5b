using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Imaging.Routes;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using Millrace.Worker.Pool;

[assembly: AssemblyFixture(typeof(Millrace.Kernel.Tests.Kernels))]

namespace Millrace.Kernel.Tests;

/// <summary>A pool of production kernels that all image tests share.</summary>
public class Kernels : IAsyncLifetime
{
    private RunningPool _running = null!;

    internal string Build => _running.Pool.Build;

    protected virtual ImageLimits Limits => new();

    public async ValueTask InitializeAsync() => _running = await RunningPool.StartAsync(
        new KernelPoolOptions
        {
            Kernels = 2,
            KernelPath = TestFiles.ProductionKernel,
            QueueMax = 10_000,
            QueueTimeout = TimeSpan.FromMinutes(2),
        },
        Limits);

    public async ValueTask DisposeAsync()
    {
        await _running.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Converts an image and asserts that the conversion succeeds.</summary>
    internal async Task<Result> ConvertAsync(byte[] source, string transform, byte[]? watermark = null)
    {
        var outcome = await TryAsync(source, transform, watermark);
        using var image = outcome.Image;
        Assert.True(image is not null, $"{transform}: {outcome.Failure}: {outcome.Reason}");
        return new Result(image.Bytes.ToArray(), image.Format, image.Width, image.Height, image.Frames)
        {
            Route = image.Route.GetValueOrDefault(),
            Warnings = image.Warnings,
        };
    }

    /// <summary>Converts an image and decodes the first frame of the result.</summary>
    internal async Task<Raster> RasterAsync(byte[] source, string transform, byte[]? watermark = null)
    {
        var result = await ConvertAsync(source, transform, watermark);
        var raster = Raster.From(result.Bytes);
        Assert.Equal((result.Width, result.Height), (raster.Width, raster.Height));
        return raster;
    }

    /// <summary>Requests information about an image instead of converting it.</summary>
    internal Task<ConversionOutcome> InspectAsync(byte[] source, InfoRequest info) => _running.Pool.ConvertAsync(
        ConversionRequest.CreateInspection(source, info), TestContext.Current.CancellationToken);

    /// <summary>Requests information about an image and asserts that the request succeeds.</summary>
    internal async Task<ImageMetadata> DescribeAsync(byte[] source, InfoRequest info)
    {
        var outcome = await InspectAsync(source, info);
        using var found = outcome.Image;
        Assert.True(found is not null, outcome.Reason);
        return ImageMetadata.Read(found.Bytes.Span)!;
    }

    internal Task<ConversionOutcome> TryAsync(byte[] source, string transform, byte[]? watermark = null) =>
        _running.Pool.ConvertAsync(
            TestKernel.Request(source, transform, watermark), TestContext.Current.CancellationToken);
}

/// <summary>The output of a conversion and the properties that the kernel reported for it.</summary>
internal sealed record Result(byte[] Bytes, ImageFormat Format, int Width, int Height, int Frames)
{
    public Route Route { get; init; }

    public ImageWarnings Warnings { get; init; }
}
