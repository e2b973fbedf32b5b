using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Membership;
using Millrace.Core.Retries;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Worker.Edges;

/// <summary>
/// Connects to the addresses that edges announce. This tests the worker's credentials even in an idle region, and tells
/// a new edge whether its advertised address works.
/// </summary>
internal sealed partial class EdgeVerifier(
    IRegionNotices notices, EdgeConnector connector, LocalWorker self, ProcessAcceptance acceptance, Jitter jitter,
    IOptions<EdgeLinkOptions> options, TimeProvider time, ILogger<EdgeVerifier> logger) : BackgroundService
{
    private const int ConcurrencyMax = 16;

    // All edges of the region can be down.
    private static readonly TimeSpan StartupWaitMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ResponseWaitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromMinutes(1);

    private readonly Channel<EdgeAnnouncement> _announcements = Channel.CreateBounded<EdgeAnnouncement>(
        new BoundedChannelOptions(options.Value.EdgesMax) { FullMode = BoundedChannelFullMode.DropOldest });

    private bool _wantsVerifiedEdge;

    private PeerAcceptance Edges => acceptance.Edge;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        Edges.ExpectResponseWithin(StartupWaitMax);
        notices.Received += (_, notice) => Handle(notice);
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var limits = new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = stoppingToken };
        try
        {
            await Task.WhenAll(
                RequestAddressesAsync(stoppingToken),
                Parallel.ForEachAsync(_announcements.Reader.ReadAllAsync(stoppingToken), limits, VerifyAsync));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping.
        }
    }

    // Asks once at startup, and again while the worker is rejected.
    private async Task RequestAddressesAsync(CancellationToken cancellationToken)
    {
        var backoff = new Backoff(PollInterval, RetryDelayMax);
        while (true)
        {
            Volatile.Write(ref _wantsVerifiedEdge, true);
            await notices.SendAsync(new AddressRequest(self.Name), cancellationToken);
            Edges.ExpectResponseWithin(ResponseWaitMax);
            await Task.Delay(jitter.Around(backoff.Next()), time, cancellationToken);
            while (!Edges.IsRejected)
            {
                backoff.Reset();
                await Task.Delay(PollInterval, time, cancellationToken);
            }
        }
    }

    private void Handle(RegionNotice notice)
    {
        if (notice is not EdgeAnnouncement edge) return;
        if (!edge.IsVerified || Interlocked.Exchange(ref _wantsVerifiedEdge, false))
            _announcements.Writer.TryWrite(edge);
    }

    private async ValueTask VerifyAsync(EdgeAnnouncement edge, CancellationToken cancellationToken)
    {
        if (await ConnectAsync(edge, cancellationToken) is not { } failure)
        {
            Edges.Accept();
            return;
        }
        // The side that has never worked is at fault. If neither has, the edge must not be removed for a wrong secret.
        var isOwnFault = edge.IsVerified || (failure.IsUnauthorized && !Edges.WasAccepted);
        if (isOwnFault)
        {
            if (!Edges.IsRejected) LogRejected(edge.Address, failure.Reason);
            Edges.Reject();
        }
        else if (edge.WantsReport)
        {
            await notices.SendAsync(new UnreachableReport(edge.Edge, self.Name, failure.Reason), cancellationToken);
        }
    }

    private async Task<Failure?> ConnectAsync(EdgeAnnouncement edge, CancellationToken cancellationToken)
    {
        if (connector.ParseAddress(edge.Address) is not { } address)
            return new("The address is invalid, or uses HTTP although the worker requires TLS.");
        using var timeout = new PeerTimeout(options.Value.RequestTimeout, time, cancellationToken);
        try
        {
            using var response = await connector.SendAsync(
                address, HttpMethod.Get, WorkerProtocolHttp.EdgePath + edge.Edge.ToString("N"), null, timeout.Token);
            return response.StatusCode switch
            {
                HttpStatusCode.NoContent => null,
                HttpStatusCode.Unauthorized => new("The cluster secret was rejected.", IsUnauthorized: true),
                var status => new($"Another edge or server has this address (HTTP status {(int)status})."),
            };
        }
        catch (HttpRequestException exception)
        {
            return new($"{exception.GetBaseException().Message.TrimEnd('.')}.");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new("The request timed out.");
        }
    }

    private sealed record Failure(string Reason, bool IsUnauthorized = false);

    [LoggerMessage(2034, LogLevel.Error,
        "This worker cannot connect to the running edge {Edge}: {Reason} Check --secret-file, the certificates and "
        + "the firewall")]
    private partial void LogRejected(string edge, string reason);
}
