using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests a server whose runtime sees many processors and little memory.</summary>
public sealed class SmallContainerTests
{
    [Theory]
    [InlineData("16", "0x10000000", 1)]
    [InlineData("32", "0x20000000", 3)]
    public async Task Burst_IsServedByKernelsThatFitMemory(string processors, string memory, int kernels)
    {
        var photo = TestFiles.Photo("p16-fossa.jpg");
        await using var service = await ServiceProcess.LaunchAsync(
            "{}", ("DOTNET_PROCESSOR_COUNT", processors), ("DOTNET_GCTotalPhysicalMemory", memory));
        await service.ConvertToBytesAsync(photo);

        await Task.WhenAll(
            Enumerable.Range(100, 40).Select(width => service.ConvertToBytesAsync(photo, $"width={width}")));

        Assert.Contains($"up to {kernels} sandboxed kernels", service.Process.Errors, StringComparison.Ordinal);
        Assert.InRange(service.Process.GetKernels().Count, 2, kernels + 1);
    }
}
