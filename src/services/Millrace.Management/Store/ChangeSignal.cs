namespace Millrace.Management.Store;

/// <summary>Notifies waiters when this process commits a change.</summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource _next = CreateSource();

    /// <summary>
    /// A task that completes on the next change. Read this property before checking for changes, to avoid missing one.
    /// </summary>
    public Task Next => Volatile.Read(ref _next).Task;

    /// <summary>Signals that a change was committed.</summary>
    public void Raise() => Interlocked.Exchange(ref _next, CreateSource()).SetResult();

    private static TaskCompletionSource CreateSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
