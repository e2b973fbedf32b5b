namespace Millrace.Edge.Tasks;

/// <summary>
/// Does the tasks of one kind. A run can be interrupted or repeated, and can overlap with the same run on another edge.
/// </summary>
internal interface ITaskHandler
{
    string Kind { get; }

    /// <summary>Whether one run gets all of a tenant's due tasks. Otherwise, each task has its own run.</summary>
    bool CombinesTasks { get; }

    /// <summary>The maximum number of concurrent runs on one edge.</summary>
    int RunsMax { get; }

    /// <summary>Returns the tasks that must run again, with their new time and state. The others are done.</summary>
    /// <exception cref="IOException">The tasks are retried with their previous state.</exception>
    Task<IReadOnlyList<DurableTask>> RunAsync(IReadOnlyList<DurableTask> tasks, CancellationToken cancellationToken);
}

/// <summary>A handler whose tasks are independent of each other.</summary>
internal abstract class SingleTaskHandler(string kind, int runsMax) : ITaskHandler
{
    public string Kind => kind;

    public bool CombinesTasks => false;

    public int RunsMax => runsMax;

    public async Task<IReadOnlyList<DurableTask>> RunAsync(
        IReadOnlyList<DurableTask> tasks, CancellationToken cancellationToken) =>
        await RunAsync(tasks.Single(), cancellationToken) is { } next ? [next] : [];

    /// <summary>Returns the task with its new time and state, or null if it is done.</summary>
    protected abstract Task<DurableTask?> RunAsync(DurableTask task, CancellationToken cancellationToken);
}
