using System.Globalization;
using Millrace.Engines;
using Millrace.Harness.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>A process into which faults can be injected.</summary>
/// <param name="ProcessId">Returns the current process ID.</param>
/// <param name="KillAsync">Kills the process with SIGKILL.</param>
/// <param name="StartAsync">Restarts the process and waits until it is ready.</param>
internal sealed record Target(
    string Name, EngineHost Host, Func<int> ProcessId, Func<Task> KillAsync, Func<CancellationToken, Task> StartAsync)
{
    /// <summary>Whether the process exists.</summary>
    public bool IsRunning => Directory.Exists(string.Create(CultureInfo.InvariantCulture, $"/proc/{ProcessId()}"));

    /// <summary>Sends SIGSTOP.</summary>
    public Task PauseAsync() => SignalAsync("STOP");

    /// <summary>Sends SIGCONT.</summary>
    public Task ResumeAsync() => SignalAsync("CONT");

    private async Task SignalAsync(string name) => await Shell.RunAsync(
        string.Create(CultureInfo.InvariantCulture, $"kill -{name} {ProcessId()}"));
}
