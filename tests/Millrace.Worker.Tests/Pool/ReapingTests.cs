using System.Diagnostics;
using Millrace.Testing;

namespace Millrace.Worker.Tests.Pool;

[Trait("Suite", "engines")]
public sealed class ReapingTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task KilledKernels_WhenReplacementsCannotStart_AreAllReaped()
    {
        var link = Directory.CreateSymbolicLink(
            Path.Combine(_folder.FullName, "kernel"), Path.GetDirectoryName(TestFiles.ProductionKernel)!);
        var path = Path.Combine(link.FullName, Path.GetFileName(TestFiles.ProductionKernel));
        await using var running = await RunningPool.StartAsync(new() { Kernels = 1, KernelPath = path });
        var kernels = running.Pool.ProcessIds;
        link.Delete();

        foreach (var id in kernels)
        {
            using var kernel = Process.GetProcessById(id);
            kernel.Kill();
        }

        Assert.Equal(2, kernels.Count);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30), TimeProvider.System);
        while (!limit.IsCancellationRequested && kernels.Any(Exists))
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.DoesNotContain(kernels, Exists);

        static bool Exists(int id) => Directory.Exists($"/proc/{id}");
    }
}
