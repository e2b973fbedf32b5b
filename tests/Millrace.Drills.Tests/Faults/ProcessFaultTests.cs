using System.Diagnostics;
using Millrace.Drills.Faults;
using Millrace.Engines;

namespace Millrace.Drills.Tests.Faults;

public sealed class ProcessFaultTests : IDisposable
{
    private const int CyclesMax = 100;

    // Like a kernel, the child asks the OOM killer to select it first. The parent prints the child's exit status.
    private readonly Process _parent = Process.Start(new ProcessStartInfo(
        "sh", ["-c", "choom -n 1000 -- sh -c 'echo ready; exec sleep 30'; echo $?; exec sleep 30"])
    {
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    })!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private Target Target =>
        new("parent", EngineHost.Loopback, () => _parent.Id, () => Task.CompletedTask, _ => Task.CompletedTask);

    public void Dispose()
    {
        _parent.Kill(entireProcessTree: true);
        _parent.Dispose();
    }

    [Fact]
    public async Task MemoryCap_WhenOverTheLimit_KillsTheChildFirst()
    {
        await InjectUntilEffectiveAsync(new MemoryCapFault(Target));

        Assert.Equal("137", await _parent.StandardOutput.ReadLineAsync(Cancel));
    }

    [Fact]
    public async Task CpuCap_WhenHealed_LeavesNoProcessStopped()
    {
        await InjectUntilEffectiveAsync(new CpuCapFault(Target, 0.1));

        Assert.Equal([false, false], ProcessTree.SelfAndDescendants(_parent.Id).Select(ProcessTree.IsStopped));
    }

    private async Task InjectUntilEffectiveAsync(PeriodicFault fault)
    {
        Assert.Equal("ready", await _parent.StandardOutput.ReadLineAsync(Cancel));
        for (var cycle = 0; cycle < CyclesMax && await fault.GetEvidenceAsync(Cancel) is null; cycle++)
        {
            await fault.InjectAsync(Cancel);
            await fault.HealAsync(Cancel);
        }
        if (await fault.GetEvidenceAsync(Cancel) is null) Assert.Fail($"The fault had no effect. {DescribeParent()}");
    }

    private string DescribeParent() => _parent.HasExited
        ? $"The parent exited with status {_parent.ExitCode}."
        : File.ReadAllText($"/proc/{_parent.Id}/status");
}
