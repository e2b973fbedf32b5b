namespace Millrace.Drills.Faults;

/// <summary>A fault that repeats a short cycle until it is healed.</summary>
internal abstract class PeriodicFault : IFault
{
    private volatile bool _isHealed;
    private Task _cycles = Task.CompletedTask;

    public abstract string Name { get; }

    public Task InjectAsync(CancellationToken cancellationToken)
    {
        _isHealed = false;
        _cycles = RepeatAsync();
        return Task.CompletedTask;
    }

    public abstract Task<string?> GetEvidenceAsync(CancellationToken cancellationToken);

    public virtual Task HealAsync(CancellationToken cancellationToken)
    {
        _isHealed = true;
        return _cycles;
    }

    /// <summary>Runs one cycle, which must leave nothing stopped or frozen.</summary>
    protected abstract Task RunCycleAsync();

    private async Task RepeatAsync()
    {
        while (!_isHealed) await RunCycleAsync();
    }
}
