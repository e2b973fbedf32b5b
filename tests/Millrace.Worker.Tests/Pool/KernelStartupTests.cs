using System.Runtime.Versioning;
using Millrace.Testing;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Tests.Pool;

[SupportedOSPlatform("linux")]
[Trait("Suite", "engines")]
public sealed class KernelStartupTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-startup-");

    public void Dispose() => _folder.Delete(recursive: true);

    // No kernel becomes ready, so every launch is concurrent with the first.
    [Fact]
    public async Task Start_WithManyKernels_LaunchesOnlyAFewAtATime()
    {
        var (program, launches) = (Path.Combine(_folder.FullName, "kernel"), Path.Combine(_folder.FullName, "log"));
        await File.WriteAllTextAsync(
            program, $"#!/bin/sh\necho >>'{launches}'\nexec /bin/cat\n", TestContext.Current.CancellationToken);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(launches, "", TestContext.Current.CancellationToken);
        var options = TestKernel.Options(program) with
        {
            Kernels = 20,
            ConcurrentStarts = 2,
            StartTimeout = TimeSpan.FromSeconds(1),
        };

        await Assert.ThrowsAsync<KernelStartException>(async () => await RunningPool.StartAsync(options));

        Assert.InRange(new FileInfo(launches).Length, 0, 2);
    }
}
