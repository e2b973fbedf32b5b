using Millrace.Hosting.Roles;

namespace Millrace.Servers.Tests.Serve;

public sealed class IdleMemoryTriggerTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(1, 300, true)]
    [InlineData(50, 300, false)]
    [InlineData(1, 102, false)]
    public void IsDue_OnlyIfIdleAndGrown(int allocatedMiB, int residentMiB, bool expected)
    {
        var trigger = new IdleMemoryTrigger();
        trigger.IsDue(1000 * MiB, 200 * MiB);
        trigger.RecordRelease(100 * MiB);

        Assert.Equal(expected, trigger.IsDue((1000 + allocatedMiB) * MiB, residentMiB * MiB));
    }
}
