using System.Globalization;

namespace Millrace.Drills.Faults;

/// <summary>Kills processes simultaneously with SIGKILL. Healing restarts them.</summary>
internal sealed class KillFault(params IReadOnlyList<Target> targets) : IFault
{
    private readonly List<string> _ended = [];

    public string Name => $"kill {string.Join(", ", targets.Select(target => target.Name))}";

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        var ids = targets.Select(target => (target.Name, Id: target.ProcessId())).ToList();
        await Task.WhenAll(targets.Select(target => target.KillAsync()));
        _ended.AddRange(ids.Where(process => !Directory.Exists($"/proc/{process.Id}"))
            .Select(process => string.Create(CultureInfo.InvariantCulture, $"{process.Name} ({process.Id})")));
    }

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) => Task.FromResult(
        _ended.Count == targets.Count ? $"{string.Join(", ", _ended)} exited" : null);

    // Start the processes concurrently, because a queue node waits for its peers during startup.
    public Task HealAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(targets.Select(target => target.StartAsync(cancellationToken)));
}
