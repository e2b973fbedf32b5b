using System.Text.Json;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>
/// Tests images that crash or hang a kernel or exhaust its memory, using the fault-injecting kernel build.
/// </summary>
public sealed class FaultTests
{
    private const string Switch = "MILLRACE_KERNEL_FAULTS";
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Fact]
    public async Task EveryFault_ReturnsItsErrorCodeWhileOtherRequestsSucceed()
    {
        await using var service = await ServiceProcess.LaunchAsync(Settings(), (Switch, "1"));
        (string Fault, string Code)[] faults =
        [
            ("crash", "kernel-crashed"), ("exit", "kernel-crashed"), ("hang", "image-held"),
            ("spin", "kernel-deadline"), ("memory", "kernel-out-of-memory"), ("babble", "kernel-protocol"),
        ];
        foreach (var (fault, code) in faults)
        {
            var bystanders = Enumerable.Range(0, 8).Select(_ => service.ConvertToBytesAsync(Photo)).ToList();

            // Use a separate tenant for each fault, because a tenant that exceeds its crash budget is moved to
            // quarantine kernels.
            var problem = await service.GetProblemAsync(BadImage.Faulty(fault), tenant: "with-" + fault);
            Assert.Equal((fault, (fault == "hang" ? 503 : 422, code)), (fault, problem));

            await Task.WhenAll(bystanders);
            await service.ConvertToBytesAsync(Photo);
        }
    }

    [Fact]
    public async Task ProductionKernel_WithFaultInjectionEnabled_DoesNotStart()
    {
        using var data = new TemporaryDirectory();

        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ServiceProcess.Arguments(data), environment: (Switch, "1"));

        Assert.Equal(2, exitCode);
        Assert.Empty(output);
        var line = Assert.Single(errors.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains("fault injection is not available", line, StringComparison.Ordinal);
    }

    private static string Settings() => JsonSerializer.Serialize(new
    {
        Worker = new
        {
            Pool = new
            {
                KernelPath = TestFiles.FaultyKernel,
                ConversionTimeout = "00:00:02",
                MemoryBytesMax = 300 << 20,
            },
        },
    });
}
