using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Poison;

/// <summary>Routine events must not fail a photo that is being converted to several widths, as for a srcset.</summary>
public sealed class HarmlessImageTests
{
    private const int Stop = 19;
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Fact]
    public async Task Photo_WhenServiceAndKernelsGetSigterm_IsServedBeforeAndAfterRestart()
    {
        await using var service = await ServiceProcess.LaunchAsync();
        var (responses, _) = await StartSrcsetAsync(service);

        foreach (var kernel in service.Process.GetKernels())
            Assert.True(Signals.TrySend(kernel, Signals.Terminate) && Signals.TrySend(kernel, Signals.Interrupt));
        service.Process.Signal(Signals.Terminate);

        await responses;
        Assert.Equal(0, await service.Process.WaitForExitAsync());
        Assert.DoesNotContain("[2001]", service.Process.Errors, StringComparison.Ordinal);
        await service.KillAndRestartAsync();
        await service.ConvertToBytesAsync(Photo);
    }

    [Theory]
    [InlineData(Signals.Kill)]
    [InlineData(Stop)]
    public async Task Photo_WhenTwoBusyKernelsGetSignal_IsServed(int signal)
    {
        await using var service = await ServiceProcess.LaunchAsync(
            """{ "Worker": { "Pool": { "ConversionTimeout": "00:00:05" } } }""");
        var (responses, busy) = await StartSrcsetAsync(service);

        Assert.All(busy, kernel => Assert.True(Signals.TrySend(kernel, signal)), throwIfEmpty: true);

        await responses;
        await service.ConvertToBytesAsync(Photo);
        await Wait.UntilAsync(
            () => service.Process.Errors.Contains("[2025]", StringComparison.Ordinal), "a strike is lifted");
    }

    // A request that arrives while libvips' idle threads exit hangs, so the threads must outlive their 15 s timeout.
    [Fact]
    [Trait("Length", "long")]
    public async Task LibvipsThreads_WhenIdle_NeverExit()
    {
        await using var service = await ServiceProcess.LaunchAsync();
        var kernels = await service.WarmKernelsAsync();
        var before = ListThreads();

        await Task.Delay(TimeSpan.FromSeconds(17), TimeProvider.System, TestContext.Current.CancellationToken);

        Assert.NotEmpty(before);
        Assert.Equal(before, ListThreads());
        await service.ConvertToBytesAsync(Photo, "width=32&format=png&rotate=90");

        string[] ListThreads() => [.. kernels.SelectMany(kernel => Directory.GetDirectories($"/proc/{kernel}/task"))
            .Where(thread => File.ReadAllText($"{thread}/comm").StartsWith("libvips", StringComparison.Ordinal))];
    }

    private static async Task<(Task Responses, int[] BusyKernels)> StartSrcsetAsync(ServiceProcess service)
    {
        var kernels = await service.WarmKernelsAsync();

        // Until an image has been converted once, its requests run one at a time.
        await service.ConvertToBytesAsync(Photo);
        var idle = kernels.ToDictionary(kernel => kernel, ProcessTree.GetCpuTicks);
        var responses = Task.WhenAll(Enumerable.Range(700, 2)
            .Select(width => service.ConvertToBytesAsync(Photo, $"width={width}&format=avif&effort=3")));
        await Wait.UntilAsync(() => GetBusy().Length >= 2, "two kernels are busy");
        return (responses, GetBusy());

        int[] GetBusy() => [.. kernels.Where(kernel => ProcessTree.GetCpuTicks(kernel) > idle[kernel] + 3)];
    }
}
