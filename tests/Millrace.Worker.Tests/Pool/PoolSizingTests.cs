using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;
using Millrace.Worker.Tests.Kernels;

namespace Millrace.Worker.Tests.Pool;

public sealed class PoolSizingTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(16, 256, 1)]
    [InlineData(32, 512, 3)]
    [InlineData(2, 128, 1)]
    [InlineData(2, 512, 3)]
    [InlineData(32, 8192, 33)]
    public void Kernels_ByDefault_FitProcessorsAndMemory(int processors, int limitMiB, int expected)
    {
        using var container = new FakeCgroup(limitMiB * MiB);

        var options = CreateOptions(container, processors);

        Assert.Equal((expected, null), (options.KernelsMax, Record.Exception(() => PoolSizing.Check(options))));
    }

    [Theory]
    [InlineData(2, "100", 2)]
    [InlineData(16, "200", 6)]
    [InlineData(16, "max", 17)]
    public void Kernels_ByDefault_FitTaskLimit(int processors, string tasks, int expected)
    {
        using var container = new FakeCgroup(8192 * MiB);
        container.Write("pids.max", tasks + "\n");

        var options = CreateOptions(container, processors);

        Assert.Equal((expected, null), (options.KernelsMax, Record.Exception(() => PoolSizing.Check(options))));
    }

    [Fact]
    public void Kernels_WhenSet_AreNotReduced()
    {
        using var container = new FakeCgroup(256 * MiB);

        var options = CreateOptions(container, processors: 2) with { Kernels = 6 };

        Assert.Equal((6, null), (options.KernelsMax, Record.Exception(() => PoolSizing.Check(options))));
    }

    [Theory]
    [InlineData(64, "max", null, "memory limit of 64 MiB", "--memory")]
    [InlineData(256, "max", 17, "memory limit of 256 MiB", "--kernels")]
    [InlineData(8192, "100", null, "limit of 100 tasks", "--pids-limit")]
    [InlineData(8192, "200", 17, "limit of 200 tasks", "--kernels")]
    public async Task Start_WhenLimitIsTooSmall_NamesLimitAndRemedy(
        int limitMiB, string tasks, int? kernels, string limit, string remedy)
    {
        using var container = new FakeCgroup(limitMiB * MiB);
        container.Write("pids.max", tasks + "\n");
        var options = CreateOptions(container, processors: 16) with { Kernels = kernels };

        var exception = await Assert.ThrowsAsync<KernelStartException>(() => RunningPool.StartAsync(options));

        Assert.Contains(limit, exception.Message, StringComparison.Ordinal);
        Assert.Contains(remedy, exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0::/system.slice/millrace.service", "system.slice/pids.max", "unlimited", 300)]
    [InlineData("8:pids:/docker/1f\n0::/", "pids/pids.max", "unlimited", 300)]
    [InlineData("0::/", "pids.max", "250", 250)]
    public void TaskLimit_IsLowestOfCgroupsAndResourceLimit(string groups, string file, string processes, int expected)
    {
        using var container = new FakeCgroup();
        container.Write("groups", groups + "\n");
        container.Write("system.slice/millrace.service/pids.max", "4915\n");
        container.Write(file, "300\n");
        container.Write("limits", $"Max open files  10  10  files\nMax processes   {processes}  9000  processes\n");

        Assert.Equal(expected, container.TaskLimit?.Tasks);
    }

    // The default of TotalMemoryBytesMax is 60% of a container's limit.
    private static KernelPoolOptions CreateOptions(FakeCgroup container, int processors) => new()
    {
        Processors = processors,
        Group = container.Group,
        TaskLimit = container.TaskLimit,
        TotalMemoryBytesMax = container.Group.LimitBytes!.Value * 3 / 5,
    };
}
