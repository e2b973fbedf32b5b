namespace Millrace.Drills.Faults;

/// <summary>Stops and restarts a component.</summary>
/// <param name="restartAsync">
/// Restarts the component and returns a description, or null if it did not stop gracefully.
/// </param>
internal sealed class RestartFault(string name, Func<Task<string?>> restartAsync) : IFault
{
    private string? _trace;

    public string Name => $"restart {name}";

    public async Task InjectAsync(CancellationToken cancellationToken) => _trace = await restartAsync();

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) => Task.FromResult(_trace);

    public Task HealAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
