namespace Millrace.Hosting.Roles;

/// <summary>
/// Keeps a slow disk from starving the thread pool. The pool of an idle process shrinks to one thread per processor,
/// and replaces blocked threads only about once per second.
/// </summary>
internal static class ThreadReserve
{
    /// <summary>
    /// The background loops that write files synchronously, each on one thread at a time: two that ship usage, and
    /// those that save response counts, the identity snapshot and the purge position.
    /// </summary>
    private const int BlockingLoops = 5;

    public static void Apply()
    {
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        // This has no effect if the operator has set the minimum in the runtime's configuration.
        ThreadPool.SetMinThreads(Math.Max(workers, Environment.ProcessorCount + BlockingLoops), completionPorts);
    }
}
