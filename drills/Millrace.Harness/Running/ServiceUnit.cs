using System.Globalization;
using Millrace.Engines;

namespace Millrace.Harness.Running;

/// <summary>
/// Stops a process as systemd.kill(5) specifies for a unit file. The process's descendants stand in for the members of
/// the unit's control group.
/// </summary>
internal sealed class ServiceUnit(string text)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private bool SignalsAllProcesses => GetValue("KillMode", "control-group") switch
    {
        "control-group" => true,
        "mixed" => false,
        var mode => throw new NotSupportedException($"KillMode={mode} is not supported."),
    };

    private int KillSignal => GetValue("KillSignal", "SIGTERM") switch
    {
        "SIGTERM" => Signals.Terminate,
        "SIGINT" => Signals.Interrupt,
        var signal => throw new NotSupportedException($"KillSignal={signal} is not supported."),
    };

    private TimeSpan StopTimeout =>
        TimeSpan.FromSeconds(double.Parse(GetValue("TimeoutStopSec", "90"), CultureInfo.InvariantCulture));

    /// <summary>Returns the packaged unit of a Millrace role, or systemd's defaults for another program.</summary>
    public static ServiceUnit For(RoleStart start)
    {
        if (Path.GetFileName(start.Program) != "millrace") return new ServiceUnit("");
        var name = $"millrace-{start.Arguments[0]}.service";
        using var reader = new StreamReader(
            typeof(ServiceUnit).Assembly.GetManifestResourceStream(name)
            ?? throw new ArgumentException($"The package has no unit {name}.", nameof(start)));
        return new ServiceUnit(reader.ReadToEnd());
    }

    /// <summary>Sends the stop signal, waits for its recipients to exit, and kills all remaining processes.</summary>
    public async Task StopAsync(int main)
    {
        var members = GetMembers(main).ToList();
        var recipients = SignalsAllProcesses ? members : members[..1];
        Send(recipients, KillSignal);
        Send(recipients, Signals.Continue);
        var start = TimeProvider.System.GetTimestamp();
        while (recipients.Exists(IsRunning) && TimeProvider.System.GetElapsedTime(start) < StopTimeout)
        {
            // Processes that start during shutdown can be found only while their parent is running.
            if (IsRunning(members[0])) members.AddRange([.. GetMembers(main).Except(members)]);
            await Task.Delay(PollInterval, TimeProvider.System);
        }
        Send(members, Signals.Kill);
    }

    private static IEnumerable<Member> GetMembers(int main) =>
        ProcessTree.SelfAndDescendants(main).Select(id => new Member(id, ProcessTree.GetStartTicks(id)));

    private static bool IsRunning(Member member) =>
        ProcessTree.IsRunning(member.Id) && ProcessTree.GetStartTicks(member.Id) == member.StartTicks;

    private static void Send(List<Member> members, int signal)
    {
        foreach (var member in members.Where(IsRunning)) Signals.TrySend(member.Id, signal);
    }

    private string GetValue(string key, string defaultValue) => text.Split('\n').Select(line => line.Split('=', 2))
        .LastOrDefault(parts => parts[0] == key)?[1] ?? defaultValue;

    private readonly record struct Member(int Id, string StartTicks);
}
