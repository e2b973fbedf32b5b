namespace Millrace.Worker.Tests.Kernels;

public sealed class MemoryCgroupTests : IDisposable
{
    private readonly FakeCgroup _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("930", 0, 0, false)]
    [InlineData("990", 0, 0, true)]
    [InlineData("990", 500, 0, false)]
    [InlineData("990", 500, 490, true)]
    public void IsNearlyFull_ExcludesPageCache(string used, int files, int shared, bool expected)
    {
        _folder.Write("memory.current", used);
        _folder.Write("memory.stat", FormattableString.Invariant($"anon 1\nfile {files}\nshmem {shared}\n"));

        Assert.Equal(expected, _folder.Group.IsNearlyFull);
    }

    [Fact]
    public void Cgroup_WhenParentHasLimit_UsesParentsUsage()
    {
        _folder.Write("groups", "1:name=systemd:/\n0::/system.slice/millrace.service\n");
        _folder.Write("system.slice/millrace.service/memory.max", "max\n");
        _folder.Write("system.slice/millrace.service/memory.events", "oom_kill 3\n");
        _folder.Write("memory.current", "1000");

        var group = _folder.Group;

        Assert.Equal((3, true), (group.Kills, group.IsNearlyFull));
    }

    [Theory]
    [InlineData(4000, 2000, 1000)]
    [InlineData(4000, 600, 600)]
    [InlineData(300, 600, 300)]
    public void Limit_IsTheLowestOfAllGroups(int service, int slice, long expected)
    {
        _folder.Write("groups", "0::/images.slice/millrace.service\n");
        _folder.Write("images.slice/millrace.service/memory.max", FormattableString.Invariant($"{service}\n"));
        _folder.Write("images.slice/memory.max", FormattableString.Invariant($"{slice}\n"));

        Assert.Equal(expected, _folder.Group.LimitBytes);
    }

    [Fact]
    public void Cgroup_V1InContainer_IsReadAtMountRoot()
    {
        _folder.Write("groups", "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f\n0::/\n");
        _folder.Write("memory/memory.limit_in_bytes", "1000\n");
        _folder.Write("memory/memory.usage_in_bytes", "990\n");
        _folder.Write("memory/memory.stat", "cache 900\ntotal_cache 20\ntotal_shmem 10\n");
        _folder.Write("memory/memory.oom_control", "oom_kill_disable 0\nunder_oom 0\noom_kill 2\n");

        var group = _folder.Group;

        Assert.Equal((2, true), (group.Kills, group.IsNearlyFull));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0::/\n")]
    [InlineData("4:memory:/../../elsewhere\n")]
    public void Cgroup_WithoutLimit_IsNeverFull(string groups)
    {
        _folder.Write("groups", groups);
        _folder.Write("memory.max", "max\n");
        _folder.Write("memory/memory.limit_in_bytes", "9223372036854771712\n");

        Assert.False(_folder.Group.IsNearlyFull);
    }
}
