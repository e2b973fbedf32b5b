namespace Millrace.Sqlite;

/// <summary>A database change that is committed in one transaction together with other changes.</summary>
public abstract class Change
{
    /// <summary>
    /// The approximate disk space that the change needs, in bytes. 0 if it needs none or frees space.
    /// </summary>
    public long Bytes { get; init; }

    /// <summary>
    /// Whether the change must be synced to disk before it completes. An unsynced change survives a process crash but
    /// not necessarily a power failure.
    /// </summary>
    public bool IsSynced { get; init; } = true;

    /// <summary>Called if the change fails.</summary>
    public Action? Failed { get; init; }

    /// <summary>Reports that the change was not committed, or that its outcome is unknown.</summary>
    public abstract void Fail(Exception exception);

    /// <summary>Applies the change. May be called again after a rollback.</summary>
    internal abstract void Run();

    /// <summary>Reports that the transaction was committed, and synced if any of its changes required that.</summary>
    internal abstract void Succeed();
}

/// <summary>A change whose result becomes available after the commit.</summary>
/// <param name="run">Applies the change within a transaction.</param>
/// <param name="committed">
/// Called after the commit, in the order of the changes and before <see cref="Done"/> completes.
/// </param>
public sealed class Change<T>(Func<T> run, Action<T>? committed = null) : Change
{
    private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private T _result = default!;

    /// <summary>Completes with the result after the commit.</summary>
    public Task<T> Done => _done.Task;

    public override void Fail(Exception exception)
    {
        Failed?.Invoke();
        _done.TrySetException(exception);

        // Mark the exception as observed, because a caller that has cancelled will never await the task.
        _ = _done.Task.Exception;
    }

    internal override void Run() => _result = run();

    internal override void Succeed()
    {
        committed?.Invoke(_result);
        _done.TrySetResult(_result);
    }
}
