using Millrace.Client;
using Millrace.Convert;
using Millrace.Core.Objects;
using Millrace.Hosting;

namespace Millrace.Connections;

/// <summary>Processes many images concurrently, and stops at an error that every other image would also get.</summary>
/// <param name="server">The name of the server in messages.</param>
/// <param name="retryTimeout">The time for which a failed request is retried.</param>
internal sealed class BulkRun(Report report, int concurrency, string server, TimeSpan retryTimeout)
{
    /// <summary>The message after Ctrl+C.</summary>
    public string Interruption { get; init; } = "Interrupted.";

    /// <summary>Makes the results durable before the report is printed, also if the run has stopped early.</summary>
    public Func<Task>? Flush { get; init; }

    /// <summary>Processes the items, and prints the report.</summary>
    /// <param name="getPath">Returns the name of an item in the report.</param>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync<T>(
        IAsyncEnumerable<T> items, Func<T, string> getPath, Func<T, CancellationToken, Task> process,
        CancellationToken cancellationToken)
    {
        try
        {
            await report.ShowAsync(() => ProcessAllAsync(items, getPath, process, cancellationToken));
        }
        catch (Exception exception) when (DescribeStop(exception, cancellationToken) is { } reason)
        {
            report.Print();
            return ServerConnection.Reject($"{reason} Run the same command again to resume.");
        }
        report.Print();
        return report.Failed == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    /// <summary>Returns false for errors such as an invalid API key, a redirect or an unavailable server.</summary>
    public static bool ConcernsOneImage(Exception exception) => exception switch
    {
        MillraceException { IsTransient: false } error => (int)error.StatusCode is not (401 or 403 or >= 300 and < 400),
        HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } => true,
        ObjectStoreException => false,
        _ => exception is UsageException or IOException or UnauthorizedAccessException or InvalidDataException,
    };

    private async Task ProcessAllAsync<T>(
        IAsyncEnumerable<T> items, Func<T, string> getPath, Func<T, CancellationToken, Task> process,
        CancellationToken cancellationToken)
    {
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = cancellationToken };
        try
        {
            await Parallel.ForEachAsync(items, options, async (item, cancel) =>
            {
                try
                {
                    await process(item, cancel);
                }
                catch (Exception exception) when (ConcernsOneImage(exception))
                {
                    report.AddFailure(getPath(item), exception.Message);
                }
            });
        }
        finally
        {
            if (Flush is not null) await Flush();
        }
    }

    /// <returns>Null if the exception is unexpected.</returns>
    private string? DescribeStop(Exception exception, CancellationToken cancellationToken) => exception switch
    {
        OperationCanceledException when cancellationToken.IsCancellationRequested => Interruption,
        MillraceException { IsTransient: true } or HttpRequestException or OperationCanceledException =>
            $"Requests to {server} kept failing for {retryTimeout.TotalSeconds:0} s: {exception.Message.TrimEnd('.')}.",
        MillraceException or RequestRejectedException or ObjectStoreException => exception.Message,
        _ => null,
    };
}
