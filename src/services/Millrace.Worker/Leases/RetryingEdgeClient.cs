using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Worker.Leases;

/// <summary>
/// Adds timing metrics and retries to calls to edges. A fetch is retried once, immediately. A delivery is retried with
/// backoff until the client's deadline, for at most 20 attempts, unless the edge process is gone.
/// </summary>
internal sealed partial class RetryingEdgeClient(
    IEdgeLink link, LeaseMetrics metrics, Jitter jitter, TimeProvider time, ILogger<RetryingEdgeClient> logger)
{
    private const int FetchTriesMax = 2;
    private const int DeliverTriesMax = 20;
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LastBackoff = TimeSpan.FromSeconds(1);

    /// <summary>Claims a ticket and fetches its source image.</summary>
    /// <exception cref="OperationCanceledException">The fetch was cancelled and the claim was released.</exception>
    public async Task<FetchAttemptResult> FetchAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return new FetchAttemptResult(await FetchOnceAsync(ticket, cancellationToken), IsHopeless: false);
            }
            catch (IOException exception) when (tries < FetchTriesMax)
            {
                LogFetchAgain(ticket.Source, exception.Message);
            }
            catch (IOException exception)
            {
                LogUnreachable(ticket.Source, exception.Message);
                return new FetchAttemptResult(null, IsConnectionRefused(exception));
            }
        }
    }

    /// <summary>Delivers an outcome to the edge.</summary>
    /// <param name="outcome">The outcome. The caller retains ownership.</param>
    /// <param name="deadline">Cancelled when the client stops waiting.</param>
    /// <returns>False if the client is no longer waiting or the edge could not be reached.</returns>
    public async Task<bool> DeliverAsync(Ticket ticket, ConversionOutcome outcome, CancellationToken deadline)
    {
        var start = time.GetTimestamp();
        var backoff = new Backoff(FirstBackoff, LastBackoff);
        for (var tries = 1; tries <= DeliverTriesMax; tries++)
        {
            try
            {
                var taken = await link.DeliverAsync(ticket, outcome, deadline);
                metrics.RecordDelivery(time.GetElapsedTime(start));
                return taken;
            }
            catch (IOException exception)
            {
                if (IsConnectionRefused(exception)) return false;
                LogDeliverAgain(ticket.Source, exception.Message);
            }
            await Task.Delay(jitter.Around(backoff.Next()), time, deadline);
        }
        return false;
    }

    /// <inheritdoc cref="IEdgeLink.NotifyStartedAsync"/>
    public Task NotifyStartedAsync(Ticket ticket) => link.NotifyStartedAsync(ticket).AsTask();

    /// <summary>Releases the claim on a ticket, if there is one.</summary>
    public ValueTask ReleaseClaimAsync(Ticket ticket) => link.ReleaseClaimAsync(ticket);

    /// <summary>Returns whether the exception was caused by a refused TCP connection.</summary>
    public static bool IsConnectionRefused(Exception? exception)
    {
        for (; exception is not null; exception = exception.InnerException)
        {
            if (exception is SocketException { SocketErrorCode: SocketError.ConnectionRefused }) return true;
        }
        return false;
    }

    private async Task<ClaimResult> FetchOnceAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var fetched = await link.FetchAsync(ticket, cancellationToken);
        if (fetched.Status == ClaimStatus.Granted) metrics.RecordFetch(time.GetElapsedTime(start));
        return fetched;
    }

    [LoggerMessage(2014, LogLevel.Debug, "Retrying the source image fetch from edge {Edge}: {Reason}")]
    private partial void LogFetchAgain(string edge, string reason);

    [LoggerMessage(2015, LogLevel.Information, "Could not fetch the source image from edge {Edge}: {Reason}")]
    private partial void LogUnreachable(string edge, string reason);

    [LoggerMessage(2016, LogLevel.Debug, "Retrying the result delivery to edge {Edge}: {Reason}")]
    private partial void LogDeliverAgain(string edge, string reason);
}

/// <summary>The result of fetching a source image.</summary>
/// <param name="Fetched">The edge's response, or null if the edge was unreachable.</param>
/// <param name="IsHopeless">Whether the connection was refused, which means that the edge process is gone.</param>
internal readonly record struct FetchAttemptResult(ClaimResult? Fetched, bool IsHopeless);
