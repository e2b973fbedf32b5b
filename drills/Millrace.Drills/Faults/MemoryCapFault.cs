using System.Globalization;
using Millrace.Region.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>
/// Limits a worker and its kernels to slightly more memory than they already use, by using a cgroup. One kernel is then
/// killed so that its replacement triggers the OOM killer. Healing removes the limit, and restarts the worker if it was
/// killed.
/// </summary>
internal sealed class MemoryCapFault(Target target) : IFault
{
    private const string Root = "/sys/fs/cgroup/memory";

    // The cgroup does not count memory that the processes allocated before they joined it.
    private const long MoreBytes = 16 * 1024 * 1024;
    private readonly string _group = Path.Combine(Root, $"millrace-drill-{Environment.ProcessId}-{target.Name}");

    public string Name => string.Create(
        CultureInfo.InvariantCulture, $"{target.Name} is limited to {MoreBytes >> 20} MiB of additional memory");

    /// <exception cref="InvalidOperationException">The cgroup v1 memory controller is not available.</exception>
    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        if (!Directory.Exists(Root)) throw new InvalidOperationException($"Cannot limit memory: {Root} is missing.");
        Directory.CreateDirectory(_group);
        await WriteAsync("memory.limit_in_bytes", MoreBytes);
        foreach (var id in ProcessTree.SelfAndDescendants(target.ProcessId())) await WriteAsync("cgroup.procs", id);
        if (ProcessTree.Children(target.ProcessId()) is not [var kernel, ..])
            throw new InvalidOperationException($"{target.Name} has no kernels.");
        await Shell.RunAsync(string.Create(CultureInfo.InvariantCulture, $"kill -KILL {kernel}"));
    }

    public async Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        const string killed = "oom_kill ";
        var control = await File.ReadAllLinesAsync(Path.Combine(_group, "memory.oom_control"), cancellationToken);
        var line = control.First(entry => entry.StartsWith(killed, StringComparison.Ordinal));
        var state = target.IsRunning ? "but not the worker" : "including the worker";
        return line[killed.Length..] == "0" ? null : $"{line[killed.Length..]} processes were killed, {state}";
    }

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        await WriteAsync("memory.limit_in_bytes", -1);
        foreach (var id in await File.ReadAllLinesAsync(Path.Combine(_group, "cgroup.procs"), cancellationToken))
            await File.WriteAllTextAsync(Path.Combine(Root, "cgroup.procs"), id, cancellationToken);
        Directory.Delete(_group);
        if (!target.IsRunning) await target.StartAsync(cancellationToken);
    }

    private Task WriteAsync(string file, long value) => File.WriteAllTextAsync(
        Path.Combine(_group, file), value.ToString(CultureInfo.InvariantCulture));
}
