using System.Globalization;
using Millrace.Engines;

namespace Millrace.Harness.Hosts;

/// <summary>
/// Cleans up the processes of an earlier run that was killed. An environment variable identifies the harness that
/// started each process. The namespaces, bridge and mounts disappear with the processes.
/// </summary>
internal static class Leftovers
{
    /// <summary>
    /// The variable that marks a run's processes. Its value is the harness's process ID, start time in clock ticks and
    /// directory, separated by dots.
    /// </summary>
    public const string Mark = "MILLRACE_DRILL_RUN";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The marker value for this program's processes.</summary>
    public static string Own =>
        $"{Environment.ProcessId}.{ProcessTree.GetStartTicks(Environment.ProcessId)}.{Checkout}";

    private static string Checkout => AppContext.BaseDirectory;

    /// <summary>Kills the processes that were started from this checkout by a harness that no longer exists.</summary>
    /// <returns>The number of processes killed.</returns>
    public static int KillAll() => Kill(FindMarked(IsLeftover));

    /// <summary>
    /// Kills a process's descendants and every process with the given mark, and waits until they have exited. The mark
    /// finds daemons, such as the port mapper (epmd) that Erlang starts whenever none is listening.
    /// </summary>
    /// <exception cref="TimeoutException">Some processes are still running.</exception>
    public static async Task KillStartedByAsync(int parent, string mark)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (Kill(ProcessTree.SelfAndDescendants(parent).Skip(1).Union(FindMarked(found => found == mark))) > 0)
        {
            if (TimeProvider.System.GetElapsedTime(start) > ExitTimeout)
                throw new TimeoutException($"Some processes with {Mark}={mark} did not exit after SIGKILL.");
            await Task.Delay(PollInterval, TimeProvider.System);
        }
    }

    // Lists all processes first, because a killed process no longer has children.
    private static int Kill(IEnumerable<int> ids) =>
        ids.Where(ProcessTree.IsRunning).ToList().Count(id => Signals.TrySend(id, Signals.Kill));

    private static IEnumerable<int> FindMarked(Func<string, bool> matches)
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id)) continue;
            if (ReadMark(folder) is { } mark && matches(mark)) yield return id;
        }
    }

    private static string? ReadMark(string folder)
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, "environ")).Split('\0')
                .FirstOrDefault(entry => entry.StartsWith(Mark + "=", StringComparison.Ordinal))?[(Mark.Length + 1)..];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsLeftover(string mark) =>
        mark.Split('.', 3) is [var id, var started, var checkout] && checkout == Checkout
        && int.TryParse(id, CultureInfo.InvariantCulture, out var harness)
        && ProcessTree.GetStartTicks(harness) != started;
}
