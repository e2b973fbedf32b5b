using Millrace.Engines;

namespace Millrace.Drills.Faults;

/// <summary>Pauses processes with SIGSTOP. Healing sends SIGCONT.</summary>
internal sealed class PauseFault(params IReadOnlyList<Target> targets) : IFault
{
    private List<int> _children = [];

    /// <summary>Whether child processes are paused too, as when a virtual machine is paused.</summary>
    public bool IncludesChildren { get; init; }

    public string Name => $"pause {Names}";

    private string Names => string.Join(", ", targets.Select(target => target.Name));

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(targets.Select(target => target.PauseAsync()));
        if (IncludesChildren) _children = [.. targets.SelectMany(target => ProcessTree.Children(target.ProcessId()))];
        foreach (var id in _children) Signals.TrySend(id, Signals.Stop);
    }

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) => Task.FromResult(
        targets.All(target => ProcessTree.IsStopped(target.ProcessId())) ? $"{Names} paused" : null);

    public Task HealAsync(CancellationToken cancellationToken)
    {
        foreach (var id in _children) Signals.TrySend(id, Signals.Continue);
        return Task.WhenAll(targets.Select(target => target.ResumeAsync()));
    }
}
