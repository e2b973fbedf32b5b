using System.Net;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests graceful shutdown and forced termination of a server.</summary>
public sealed class EndTests
{
    // Slow enough to still be in flight when the signal arrives, but well within the conversion timeout.
    private const string Slow = "width=700&format=avif&effort=3";

    private const string NoDrainDelay = """{ "Edge": { "Serving": { "DrainDelay": "00:00:00" } } }""";

    // CPU time, in hundredths of a second, above which a kernel must be converting an image.
    private const int WorkTicks = 3;
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Fact]
    public async Task Sigterm_UnderLoad_RespondsToInFlightRequestsAndExitsCleanly()
    {
        await using var service = await ServiceProcess.LaunchAsync(NoDrainDelay);
        var kernels = await service.WarmKernelsAsync();
        var working = WaitForBusyKernelAsync(kernels);
        var held = Enumerable.Range(0, 6).Select(_ => service.ConvertAsync(Photo, Slow)).ToList();
        await working;

        service.Process.Signal(Signals.Terminate);

        // Requests that were not yet admitted get 503. No request is dropped.
        var answers = await Task.WhenAll(held);
        Assert.All(answers, answer => Assert.Contains(
            answer.StatusCode, new[] { HttpStatusCode.OK, HttpStatusCode.ServiceUnavailable }));
        Assert.Contains(answers, answer => answer.StatusCode == HttpStatusCode.OK);
        Assert.Equal(0, await service.Process.WaitForExitAsync());
        Assert.DoesNotContain(kernels, ProcessTree.IsRunning);
        Assert.DoesNotContain("fail:", service.Process.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sigterm_DuringASlowConversion_StillCompletesIt()
    {
        await using var service = await ServiceProcess.LaunchAsync(NoDrainDelay);
        var working = WaitForBusyKernelAsync(await service.WarmKernelsAsync());
        var held = service.ConvertToBytesAsync(TestFiles.Photo("p04-picos.jpg"), "width=1200&format=avif&effort=3");
        await working;

        service.Process.Signal(Signals.Terminate);

        Assert.NotEmpty(await held);
        Assert.Equal(0, await service.Process.WaitForExitAsync());
    }

    [Fact]
    public async Task Sigterm_DuringStartup_ReportsNoCrash()
    {
        using var data = new TemporaryDirectory();
        await using var server = MillraceProcess.Serve(data.Path);
        await Wait.UntilAsync(
            () => server.Errors.Contains("Opened the management database", StringComparison.Ordinal), "it is starting");

        server.Signal(Signals.Terminate);

        await server.WaitForExitAsync();
        Assert.DoesNotContain("crit:", server.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sigkill_LeavesNoKernelRunning()
    {
        await using var service = await ServiceProcess.LaunchAsync();
        var kernels = service.Process.GetKernels();
        Assert.NotEmpty(kernels);

        service.Process.Signal(Signals.Kill);

        await Wait.UntilAsync(
            () => !kernels.Any(ProcessTree.IsRunning), "all kernels have exited", TimeSpan.FromSeconds(2));
    }

    private static Task WaitForBusyKernelAsync(IReadOnlyList<int> kernels)
    {
        var idle = kernels.ToDictionary(kernel => kernel, ProcessTree.GetCpuTicks);
        return Wait.UntilAsync(
            () => idle.Any(kernel => ProcessTree.GetCpuTicks(kernel.Key) > kernel.Value + WorkTicks),
            "a kernel is busy");
    }
}
