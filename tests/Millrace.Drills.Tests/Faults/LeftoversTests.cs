using System.Globalization;
using Millrace.Engines;
using Millrace.Harness.Hosts;

namespace Millrace.Drills.Tests.Faults;

public sealed class LeftoversTests
{
    [Fact]
    public async Task KillStartedByAsync_KillsDescendantsAndMarkedDaemons_AndNothingElse()
    {
        var mark = $"test-{Environment.ProcessId}";
        await using var parent = new ChildProcess("sh", "-c", $"""
            sleep 600 & echo $!
            ({Leftovers.Mark}={mark} setsid sh -c 'echo $$; exec sleep 600' &)
            read line
            """);
        await using var stranger = new ChildProcess(
            "env", $"{Leftovers.Mark}={mark}-other", "sh", "-c", "echo started; read line");
        string?[] ids = [await parent.ReadLineAsync(), await parent.ReadLineAsync()];
        await stranger.ReadLineAsync();

        await Leftovers.KillStartedByAsync(parent.Id, mark);

        Assert.DoesNotContain(ids, id => ProcessTree.IsRunning(int.Parse(id!, CultureInfo.InvariantCulture)));
        Assert.Equal((false, false), (parent.HasExited, stranger.HasExited));
    }
}
