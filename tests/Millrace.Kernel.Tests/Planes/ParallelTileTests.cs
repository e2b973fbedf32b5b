using System.Globalization;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using Millrace.Worker.Kernels;

namespace Millrace.Kernel.Tests.Planes;

[Trait("Suite", "engines")]
public sealed class ParallelTileTests
{
    private static readonly byte[] Grid = Encoders.Avif(
        [Raster.From(TestFiles.Photo("p2x-kodak5.jpg")).Crop(0, 0, 512, 384)], "-y 420 -g 4x3");

    [Fact]
    public async Task Grid_WithIdleProcessors_UsesThemForTheSameResult()
    {
        await using var kernel = await StartAsync();
        var expected = await ConvertAsync(kernel, Grid, idleProcessors: 0);
        var wakeUps = CountWakeUps(kernel);

        var found = await ConvertAsync(kernel, Grid, idleProcessors: 100);

        Assert.True(found.Image!.Route!.Value.ScalesPlanes);
        Assert.Equal(expected.Image!.Bytes.ToArray(), found.Image.Bytes.ToArray());
        // A helper's wait is counted when it has finished its task, so another image gives it the time.
        await ConvertAsync(kernel, Grid, idleProcessors: 100);
        Assert.True(CountWakeUps(kernel) > wakeUps, "No other thread has run.");
    }

    [Fact]
    public async Task Grid_WithIdleProcessorsAndCorruptTile_IsDamaged()
    {
        await using var kernel = await StartAsync();
        var damaged = Grid.ToArray();
        // Each tile starts with a temporal delimiter and a sequence header.
        var tile = damaged.AsSpan(0, damaged.Length / 2).LastIndexOf<byte>([0x12, 0, 0x0A]);
        damaged.AsSpan(tile, 32).Fill(byte.MaxValue);

        var outcome = await ConvertAsync(kernel, damaged, idleProcessors: 3);

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    private static Task<KernelProcess> StartAsync() =>
        TestKernel.StartAsync(TestFiles.ProductionKernel, TestContext.Current.CancellationToken, faults: null);

    private static async Task<ConversionOutcome> ConvertAsync(KernelProcess kernel, byte[] source, int idleProcessors)
    {
        kernel.IdleProcessors = idleProcessors;
        return (await kernel.ConvertAsync(TestKernel.Request(source, "width=200&format=jpeg"))).Outcome!;
    }

    private static long CountWakeUps(KernelProcess kernel) => Directory.GetDirectories($"/proc/{kernel.ProcessId}/task")
        .Select(thread => File.ReadAllLines(Path.Combine(thread, "status")))
        .Where(status => status[0].Contains("libvips", StringComparison.Ordinal))
        .Select(status => status.Single(line => line.StartsWith("voluntary_ctxt_switches", StringComparison.Ordinal)))
        .Sum(line => long.Parse(line.Split(':')[1], CultureInfo.InvariantCulture));
}
