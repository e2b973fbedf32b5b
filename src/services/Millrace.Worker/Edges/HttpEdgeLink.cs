using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Worker.Edges;

/// <summary>
/// Communicates with remote edges using the protocol described in <see cref="HandoverWire"/>. It maintains one session
/// per edge from which tickets arrive, and a connection pool for image transfers. Thread-safe.
/// </summary>
internal sealed partial class HttpEdgeLink : IEdgeLink, IAsyncDisposable
{
    private const int SessionTriesMax = 2;
    private static readonly TimeSpan GiveUpTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SecretTold = TimeSpan.FromMinutes(1);

    private readonly EdgeConnector _connector;
    private readonly LocalWorker _self;
    private readonly EdgeClocks _clocks;
    private readonly EdgePaces _paces;
    private readonly ImageLimits _limits;
    private readonly EdgeLinkOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly EdgeConnections _lines;
    private readonly Lock _lock = new();
    private long? _secretToldAt;

    /// <summary>Creates the link. A session is opened when the first ticket from an edge arrives.</summary>
    public HttpEdgeLink(
        EdgeConnector connector, LocalWorker self, EdgeClocks clocks, EdgePaces paces, ImageLimits limits,
        IOptions<EdgeLinkOptions> options, TimeProvider time, ILogger<HttpEdgeLink> logger)
    {
        (_connector, _self, _clocks, _paces, _limits) = (connector, self, clocks, paces, limits);
        (_options, _time, _logger) = (options.Value, time, logger);
        _lines = new EdgeConnections(_options.EdgesMax, OpenAsync);
    }

    public async Task<Fetched> FetchAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        if (_connector.Address(ticket.Source) is not { } address)
        {
            LogNoAddress(ticket.Id, ticket.Source);
            return new Fetched(FetchAnswer.Gone);
        }
        var asked = false;
        try
        {
            return await CallAsync(ticket, address, AskAsync, cancellationToken);
        }
        catch (Exception exception) when (asked && exception is IOException or OperationCanceledException)
        {
            // The edge may have granted the claim even though the fetch failed.
            await GiveUpAsync(ticket);
            throw;
        }

        async Task<Fetched?> AskAsync(Uri edge, CancellationToken token)
        {
            asked = true;
            return await FetchOnceAsync(edge, ticket, token);
        }
    }

    public ValueTask StartedAsync(Ticket ticket) =>
        _lines.Session(ticket.Source)?.SendAsync(SessionText.Started(ticket.Id)) ?? ValueTask.CompletedTask;

    public async Task<bool> DeliverAsync(
        Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        if (_connector.Address(ticket.Source) is not { } address) return false;
        var taken = await CallAsync(
            ticket, address, (edge, token) => DeliverOnceAsync(edge, ticket, outcome, token), cancellationToken);
        return taken.IsTaken;
    }

    public async ValueTask GiveUpAsync(Ticket ticket)
    {
        if (_connector.Address(ticket.Source) is not { } address) return;
        using var timeout = new CancellationTokenSource(GiveUpTimeout, _time);
        try
        {
            using var response = await _connector.SendAsync(
                address, HttpMethod.Delete, HandoverWire.SourcePath + ticket.Id.ToString("N"), null, timeout.Token);
            if (response.IsSuccessStatusCode) return;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            // Handled below in the same way as an error response.
        }
        LogNotGivenUp(ticket.Id, ticket.Source);

        // If the session is still open, the edge would otherwise consider the ticket claimed until its deadline.
        if (_lines.Session(ticket.Source) is { } session) await session.SendAsync(SessionText.Left(ticket.Id));
    }

    /// <summary>Closes all sessions.</summary>
    public ValueTask DisposeAsync() => _lines.DisposeAsync();

    /// <summary>
    /// Calls an edge within a session. If the edge does not recognize the session, the call is retried once with a new
    /// session.
    /// </summary>
    /// <param name="call">Performs the call. Returns null if the edge does not recognize the session.</param>
    private async Task<T> CallAsync<T>(
        Ticket ticket, Uri address, Func<Uri, CancellationToken, Task<T?>> call, CancellationToken cancellationToken)
        where T : class
    {
        using var use = _lines.Use(ticket.Source, address);
        using var timeout = new CancellationTokenSource(_options.RequestTimeout, _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            for (var tries = 0; tries < SessionTriesMax; tries++)
            {
                var session = await use.Line.SessionAsync(linked.Token);
                if (await call(address, linked.Token) is { } answer) return answer;
                await use.Line.LoseAsync(session);
            }
        }
        catch (HttpRequestException exception)
        {
            throw new IOException($"The connection to the edge failed: {exception.Message}", exception);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"The edge did not respond within {_options.RequestTimeout.TotalSeconds:0.###} s.");
        }
        throw new IOException("The edge did not recognize this worker's session, even after reconnecting.");
    }

    private async Task<Fetched?> FetchOnceAsync(Uri edge, Ticket ticket, CancellationToken cancellationToken)
    {
        var attempt = ticket.Attempt.ToString(CultureInfo.InvariantCulture) + (ticket.Hedge ? "h" : "");
        using var response = await _connector.SendAsync(
            edge, HttpMethod.Get, HandoverWire.SourcePath + ticket.Id.ToString("N"),
            request => request.Headers.TryAddWithoutValidation(HandoverWire.Attempt, attempt), cancellationToken);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => await SourceReading.ReadAsync(response, _limits, cancellationToken),
            HttpStatusCode.Gone => new Fetched(FetchAnswer.Gone),
            HttpStatusCode.Conflict => new Fetched(FetchAnswer.Taken),
            HttpStatusCode.TooManyRequests => new Fetched(FetchAnswer.Later),
            HttpStatusCode.PreconditionFailed => null,
            var status => throw Unexpected(ticket.Source, status),
        };
    }

    private async Task<Delivery?> DeliverOnceAsync(
        Uri edge, Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        var timing = string.Create(
            CultureInfo.InvariantCulture,
            $"{(long)outcome.Timing.Converted.TotalMicroseconds},{outcome.Timing.Attempts}");
        using var response = await _connector.SendAsync(
            edge, HttpMethod.Post, HandoverWire.ResultPath + ticket.Id.ToString("N"),
            request =>
            {
                request.Content = new ResultContent(outcome);
                request.Headers.TryAddWithoutValidation(HandoverWire.Converted, timing);
            },
            cancellationToken);
        return response.StatusCode switch
        {
            HttpStatusCode.NoContent => new Delivery(true),
            HttpStatusCode.Gone => new Delivery(false),
            HttpStatusCode.PreconditionFailed => null,
            var status => throw Unexpected(ticket.Source, status),
        };
    }

    private async Task<EdgeSession> OpenAsync(EdgeConnection line)
    {
        using var timeout = new CancellationTokenSource(_options.ConnectTimeout * 2, _time);
        try
        {
            var session = await EdgeSession.OpenAsync(
                line.Address, _self.Identity, _connector, _options, pace => Heard(line.Source, pace), _time,
                timeout.Token);
            _clocks.Heard(line.Source, session.Welcomed);
            return session;
        }
        catch (EdgeRefusedSecretException)
        {
            TellOfSecret(line.Source);
            throw;
        }
        catch (OperationCanceledException)
        {
            throw new IOException("Opening a session with the edge timed out.");
        }
    }

    private void Heard(string edge, double? pace)
    {
        if (pace is { } told)
        {
            _paces.Tell(edge, told);
            return;
        }
        // The next session at this address may be with a restarted edge that has a different clock.
        _clocks.Forget(edge);
        _paces.Forget(edge);
    }

    private IOException Unexpected(string edge, HttpStatusCode status)
    {
        if (status == HttpStatusCode.Unauthorized) TellOfSecret(edge);
        return new IOException($"The edge returned the unexpected HTTP status {(int)status}.");
    }

    private void TellOfSecret(string edge)
    {
        lock (_lock)
        {
            if (_secretToldAt is { } told && _time.GetElapsedTime(told) < SecretTold) return;
            _secretToldAt = _time.GetTimestamp();
        }
        LogSecretRefused(edge);
    }

    /// <summary>The result of delivering an outcome to an edge.</summary>
    private sealed record Delivery(bool IsTaken);

    [LoggerMessage(2030, LogLevel.Error,
        "Edge {Edge} rejected this worker's cluster secret. Check that both use the same secret "
        + "(logged at most once per minute)")]
    private partial void LogSecretRefused(string edge);

    [LoggerMessage(2031, LogLevel.Warning, "Dropped ticket {Ticket}: '{Source}' is not an allowed edge address")]
    private partial void LogNoAddress(Guid ticket, string source);

    [LoggerMessage(2032, LogLevel.Debug,
        "Could not release the claim on ticket {Ticket} at edge {Edge} over HTTP; using the session instead")]
    private partial void LogNotGivenUp(Guid ticket, string edge);
}
