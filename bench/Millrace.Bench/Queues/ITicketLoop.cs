namespace Millrace.Bench.Queues;

/// <summary>A queue under test, through which tickets are enqueued, leased and completed.</summary>
internal interface ITicketLoop : IAsyncDisposable
{
    /// <summary>Label in the results table.</summary>
    string Name { get; }

    /// <summary>IDs of the external processes, such as brokers, whose CPU time is counted.</summary>
    IReadOnlyList<int> Engines { get; }

    /// <summary>
    /// Passes tickets through the queue, with at most <paramref name="inFlight"/> concurrent enqueues.
    /// </summary>
    Task RunAsync(int tickets, int inFlight, CancellationToken cancellationToken);
}
