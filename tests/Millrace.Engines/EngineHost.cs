using System.Diagnostics;

namespace Millrace.Engines;

/// <summary>
/// The host that runs an engine: the local machine, or a network namespace that simulates another machine.
/// </summary>
/// <param name="Name">The host name that peers use. Must resolve to the address.</param>
/// <param name="Address">The IPv4 address in dotted notation.</param>
/// <param name="Namespace">A network namespace under /run/netns, or null for the current namespace.</param>
public sealed record EngineHost(string Name, string Address, string? Namespace)
{
    private const string NsenterPath = "/usr/bin/nsenter";
    private const string SetsidPath = "/usr/bin/setsid";
    private const string SessionNicePath = "/proc/self/autogroup";

    /// <summary>The local machine at 127.0.0.1.</summary>
    public static EngineHost Loopback { get; } = new("localhost", "127.0.0.1", null);

    /// <summary>
    /// Environment variables set for every process in the namespace. They identify processes that a killed test harness
    /// left behind.
    /// </summary>
    public IReadOnlyDictionary<string, string> Marks { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Whether each program gets its own session, as under systemd. Linux divides CPU time among sessions first, so the
    /// many threads of other hosts cannot starve the program.
    /// </summary>
    public bool StartsSessions { get; init; } = Namespace is not null;

    /// <summary>The nice value of each session. Ten sessions at 10 weigh about as much as one at 0.</summary>
    public int SessionNice { get; init; }

    /// <summary>A separate disk for durable data, or null to use the engine's own directory.</summary>
    public string? DiskFolder { get; init; }

    /// <summary>Returns a list that repeats the local host the given number of times.</summary>
    public static IReadOnlyList<EngineHost> Here(int count) => [.. Enumerable.Repeat(Loopback, count)];

    /// <summary>
    /// Wraps the start info so that the program runs on this host. The wrapper uses exec, so the process ID is that of
    /// the program.
    /// </summary>
    public ProcessStartInfo Enter(ProcessStartInfo start)
    {
        ArgumentNullException.ThrowIfNull(start);
        List<string> wrapper = Namespace is null ? [] : [NsenterPath, $"--net=/run/netns/{Namespace}", "--"];
        if (StartsSessions) wrapper.Add(SetsidPath);
        if (StartsSessions && SessionNice > 0 && File.Exists(SessionNicePath))
        {
            // Without root privileges, Linux accepts only ten such changes per second.
            var script = $"until echo {SessionNice} > {SessionNicePath}; do sleep 0.1; done; exec \"$@\"";
            wrapper.AddRange(["/bin/sh", "-c", script, "sh"]);
        }
        if (wrapper.Count == 0) return start;
        var there = new ProcessStartInfo(wrapper[0], [.. wrapper[1..], start.FileName, .. start.ArgumentList])
        {
            WorkingDirectory = start.WorkingDirectory,
        };
        there.Environment.Clear();
        foreach (var (name, value) in start.Environment) there.Environment[name] = value;
        foreach (var (name, value) in Marks) there.Environment[name] = value;
        return there;
    }
}
