using Millrace.Worker.Kernels;

namespace Millrace.Worker.Tests.Kernels;

public sealed class KernelChoiceTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    private string Kernel => Path.Combine(_folder.FullName, "Millrace.Kernel");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void SelectBuild_WithOneBuild_ReturnsIt() => Assert.Equal(Kernel, KernelProgram.SelectBuildForCpu(Kernel));

    [Fact]
    public void SelectBuild_WithBothBuilds_MatchesCpuFeatures()
    {
        File.WriteAllText(Kernel + ".avx2", "");
        var hasAvx2 = File.ReadAllText("/proc/cpuinfo").Contains(" avx2 ", StringComparison.Ordinal);

        Assert.Equal(hasAvx2 ? Kernel + ".avx2" : Kernel, KernelProgram.SelectBuildForCpu(Kernel));
    }
}
