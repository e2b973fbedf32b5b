namespace Millrace.Sqlite;

/// <summary>A change that shares its transaction with others.</summary>
public abstract class Change
{
    /// <summary>What it takes of the disk's room, about; 0 where it takes none, or makes some.</summary>
    public long Bytes { get; init; }

    /// <summary>
    /// Whether it must outlive the power before it is done. One that need not is in the system's hands, and outlives
    /// the process.
    /// </summary>
    public bool IsSynced { get; init; } = true;

    /// <summary>Called when it could not be made.</summary>
    public Action? Failed { get; init; }

    /// <summary>It is not on the disk, or nobody knows.</summary>
    public abstract void Fail(Exception exception);

    /// <summary>Makes it; called again after a transaction was rolled back.</summary>
    internal abstract void Run();

    /// <summary>The transaction is on the disk, or, if nothing in it is to be synced, on its way there.</summary>
    internal abstract void Succeed();
}

/// <summary>A change with a result, which comes once it is committed.</summary>
/// <param name="run">Makes it, in a transaction.</param>
/// <param name="committed">Called in the order of the changes, before <see cref="Done"/> ends.</param>
public sealed class Change<T>(Func<T> run, Action<T>? committed = null) : Change
{
    private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private T _result = default!;

    /// <summary>The result.</summary>
    public Task<T> Done => _done.Task;

    public override void Fail(Exception exception)
    {
        Failed?.Invoke();
        _done.TrySetException(exception);

        // Whoever has given up waiting does not look at it.
        _ = _done.Task.Exception;
    }

    internal override void Run() => _result = run();

    internal override void Succeed()
    {
        committed?.Invoke(_result);
        _done.TrySetResult(_result);
    }
}
