using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Membership;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Worker.Edges;

/// <summary>
/// Communicates with remote edges using the protocol described in <see cref="WorkerProtocolHttp"/>. It maintains one
/// session per edge from which tickets arrive, and a connection pool for image transfers. Thread-safe.
/// </summary>
internal sealed partial class HttpEdgeLink : IEdgeLink, IAsyncDisposable
{
    private const int SessionAttemptsMax = 2;
    private static readonly TimeSpan ReleaseClaimTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SecretErrorLogInterval = TimeSpan.FromMinutes(1);

    private readonly EdgeConnector _connector;
    private readonly LocalWorker _self;
    private readonly EdgeClocks _clocks;
    private readonly EdgePaces _paces;
    private readonly ImageLimits _limits;
    private readonly EdgeLinkOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly EdgeConnections _connections;
    private readonly PeerAcceptance? _acceptance;
    private readonly Lock _lock = new();
    private long? _secretErrorLoggedAt;

    /// <summary>Creates the link. A session is opened when the first ticket from an edge arrives.</summary>
    public HttpEdgeLink(
        EdgeConnector connector, LocalWorker self, EdgeClocks clocks, EdgePaces paces, ImageLimits limits,
        IOptions<EdgeLinkOptions> options, TimeProvider time, ILogger<HttpEdgeLink> logger,
        ProcessAcceptance? acceptance = null)
    {
        _acceptance = acceptance?.Edge;
        (_connector, _self, _clocks, _paces, _limits) = (connector, self, clocks, paces, limits);
        (_options, _time, _logger) = (options.Value, time, logger);
        _connections = new EdgeConnections(_options.EdgesMax, OpenAsync);
    }

    /// <summary>The addresses of the edges that have a responsive session.</summary>
    public IReadOnlyList<Uri> ConnectedEdges => _connections.GetConnectedEdges();

    public async Task<ClaimResult> FetchAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        if (_connector.ParseAddress(ticket.Source) is not { } address)
        {
            LogNoAddress(ticket.Id, ticket.Source);
            return new ClaimResult(ClaimStatus.Gone);
        }
        // The caller is the loop that starts all leases, which must not wait while the request is sent.
        await Task.Yield();
        var asked = false;
        try
        {
            return await CallAsync(ticket, address, AskAsync, cancellationToken);
        }
        catch (Exception exception) when (asked && exception is IOException or OperationCanceledException)
        {
            // The edge may have granted the claim even though the fetch failed.
            await ReleaseClaimAsync(ticket);
            throw;
        }

        async Task<ClaimResult?> AskAsync(CancellationToken token)
        {
            asked = true;
            return await FetchOnceAsync(address, ticket, token);
        }
    }

    public ValueTask NotifyStartedAsync(Ticket ticket) =>
        _connections.FindSession(ticket.Source)?.SendAsync(SessionMessages.FormatStarted(ticket.Id))
            ?? ValueTask.CompletedTask;

    public async Task<bool> DeliverAsync(
        Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        if (_connector.ParseAddress(ticket.Source) is not { } address) return false;
        var taken = await CallAsync(
            ticket, address, token => DeliverOnceAsync(address, ticket, outcome, token), cancellationToken);
        return taken.IsTaken;
    }

    public async ValueTask ReleaseClaimAsync(Ticket ticket)
    {
        if (_connector.ParseAddress(ticket.Source) is not { } address) return;
        using var timeout = new CancellationTokenSource(ReleaseClaimTimeout, _time);
        try
        {
            using var response = await _connector.SendAsync(
                address, HttpMethod.Delete, WorkerProtocolHttp.SourcePath + ticket.Id.ToString("N"), null,
                timeout.Token);
            if (response.IsSuccessStatusCode) return;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            // Handled below in the same way as an error response.
        }
        LogNotGivenUp(ticket.Id, ticket.Source);

        // If the session is still open, the edge would otherwise consider the ticket claimed until its deadline.
        if (_connections.FindSession(ticket.Source) is { } session)
            await session.SendAsync(SessionMessages.FormatLeft(ticket.Id));
    }

    /// <summary>Closes all sessions.</summary>
    public ValueTask DisposeAsync() => _connections.DisposeAsync();

    /// <summary>
    /// Calls an edge within a session. If the edge does not recognize the session, the call is retried once with a new
    /// session.
    /// </summary>
    /// <param name="call">Performs the call. Returns null if the edge does not recognize the session.</param>
    private async Task<T> CallAsync<T>(
        Ticket ticket, Uri address, Func<CancellationToken, Task<T?>> call, CancellationToken cancellationToken)
        where T : class
    {
        using var use = _connections.Acquire(ticket.Source, address);
        using var timeout = new PeerTimeout(_options.RequestTimeout, _time, cancellationToken);
        try
        {
            for (var tries = 0; tries < SessionAttemptsMax; tries++)
            {
                var session = await WaitForSessionAsync(use.Connection.GetSessionAsync(timeout.Token));
                _acceptance?.Accept();
                if (await call(timeout.Token) is { } answer) return answer;
                await use.Connection.DiscardSessionAsync(session);
            }
        }
        catch (HttpRequestException exception)
        {
            throw new IOException(
                $"The connection to the edge failed: {exception.GetBaseException().Message}", exception);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"The edge did not respond within {_options.RequestTimeout.TotalSeconds:0.###} s.");
        }
        throw new IOException("The edge did not recognize this worker's session, even after reconnecting.");
    }

    private async Task<ClaimResult?> FetchOnceAsync(Uri edge, Ticket ticket, CancellationToken cancellationToken)
    {
        var attempt = ticket.Attempt.ToString(CultureInfo.InvariantCulture) + (ticket.Hedge ? "h" : "");
        using var response = await _connector.SendAsync(
            edge, HttpMethod.Get, WorkerProtocolHttp.SourcePath + ticket.Id.ToString("N"),
            request => request.Headers.TryAddWithoutValidation(WorkerProtocolHttp.Attempt, attempt), cancellationToken);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => await SourceResponseReader.ReadAsync(response, _limits, cancellationToken),
            HttpStatusCode.Gone => new ClaimResult(ClaimStatus.Gone),
            HttpStatusCode.Conflict => new ClaimResult(ClaimStatus.Taken),
            HttpStatusCode.TooManyRequests => new ClaimResult(ClaimStatus.Later),
            HttpStatusCode.PreconditionFailed => null,
            var status => throw CreateStatusException(ticket.Source, status),
        };
    }

    private async Task<Delivery?> DeliverOnceAsync(
        Uri edge, Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        var timing = string.Create(
            CultureInfo.InvariantCulture,
            $"{(long)outcome.Timing.Converted.TotalMicroseconds},{outcome.Timing.Attempts}");
        using var response = await _connector.SendAsync(
            edge, HttpMethod.Post, WorkerProtocolHttp.ResultPath + ticket.Id.ToString("N"),
            request =>
            {
                request.Content = new ResultContent(outcome);
                request.Headers.TryAddWithoutValidation(WorkerProtocolHttp.Converted, timing);
            },
            cancellationToken);
        return response.StatusCode switch
        {
            HttpStatusCode.NoContent => new Delivery(true),
            HttpStatusCode.Gone => new Delivery(false),
            HttpStatusCode.PreconditionFailed => null,
            var status => throw CreateStatusException(ticket.Source, status),
        };
    }

    // A call gives up early, because it occupies a kernel that other edges could use.
    private async Task<EdgeSession> WaitForSessionAsync(Task<EdgeSession> session) =>
        await PeerTimeout.TryWaitAsync(session, _options.ConnectTimeout * 2, _time)
            ? await session
            : throw new IOException("The edge has not yet accepted this worker's session.");

    // The handshake outlasts the calls that wait for it. The edge may have registered the session already, and would
    // count this worker as lost if it were closed.
    private async Task<EdgeSession> OpenAsync(EdgeConnection line)
    {
        using var timeout = new PeerTimeout(_options.ConnectTimeout + _options.RequestTimeout, _time);
        try
        {
            var session = await EdgeSession.OpenAsync(
                line.Address, _self.Identity, _connector, _options, pace => OnPaceReported(line.Source, pace), _time,
                timeout.Token);
            _clocks.Update(line.Source, session.EdgeTimeAtWelcome);
            return session;
        }
        catch (ClusterSecretRejectedException)
        {
            ReportRejectedSecret(line.Source);
            throw;
        }
        catch (OperationCanceledException)
        {
            throw new IOException("Opening a session with the edge timed out.");
        }
    }

    private void OnPaceReported(string edge, double? pace)
    {
        if (pace is { } known)
        {
            _paces.Update(edge, known);
            return;
        }
        // The next session at this address may be with a restarted edge that has a different clock.
        _clocks.Remove(edge);
        _paces.Remove(edge);
    }

    private IOException CreateStatusException(string edge, HttpStatusCode status)
    {
        if (status == HttpStatusCode.Unauthorized) ReportRejectedSecret(edge);
        return new IOException($"The edge returned the unexpected HTTP status {(int)status}.");
    }

    private void ReportRejectedSecret(string edge)
    {
        _acceptance?.Reject();
        lock (_lock)
        {
            if (_secretErrorLoggedAt is { } last && _time.GetElapsedTime(last) < SecretErrorLogInterval) return;
            _secretErrorLoggedAt = _time.GetTimestamp();
        }
        LogSecretRefused(edge);
    }

    /// <summary>The result of delivering an outcome to an edge.</summary>
    private sealed record Delivery(bool IsTaken);

    [LoggerMessage(2030, LogLevel.Error,
        "Edge {Edge} rejected this worker's cluster secret. Check that both use the same secret "
        + "(logged at most once per minute)")]
    private partial void LogSecretRefused(string edge);

    [LoggerMessage(2031, LogLevel.Warning,
        "Dropped queued conversion {Ticket}: '{Source}' is not an allowed edge address")]
    private partial void LogNoAddress(Guid ticket, string source);

    [LoggerMessage(2032, LogLevel.Debug,
        "Could not notify edge {Edge} over HTTP that this worker gave up conversion {Ticket}; using the WebSocket "
        + "session instead")]
    private partial void LogNotGivenUp(Guid ticket, string edge);
}
