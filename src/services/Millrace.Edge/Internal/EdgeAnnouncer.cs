using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Membership;
using Millrace.Core.Retries;
using Millrace.Edge.Dispatch;

namespace Millrace.Edge.Internal;

/// <summary>
/// Announces the advertised address at startup, whenever a new worker asks for it, and while workers cannot reach it.
/// Only a worker can test the address, because the edge's own network and name resolution may differ.
/// </summary>
internal sealed partial class EdgeAnnouncer(
    IRegionNotices notices, EdgeAddress address, ProcessAcceptance acceptance, TimeProvider time,
    ILogger<EdgeAnnouncer> log) : BackgroundService
{
    // An outage of the broker or of all workers must not keep a restarted edge from serving its cache for longer.
    private static readonly TimeSpan StartupWaitMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ResponseWaitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(30);

    private readonly Guid _id = Guid.CreateVersion7(time.GetUtcNow());
    private readonly Jitter _jitter = new(new Random(RandomNumberGenerator.GetInt32(int.MaxValue)));
    private volatile bool _isRequested;

    private PeerAcceptance Workers => acceptance.Worker;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        Workers.ExpectResponseWithin(StartupWaitMax);
        notices.Received += (_, notice) => Handle(notice);
        return base.StartAsync(cancellationToken);
    }

    /// <summary>Handles <c>GET /internal/v1/edges/{id}</c>, a worker's response to an announcement.</summary>
    public Task ConfirmAsync(HttpContext context)
    {
        var isThisEdge = WorkerHeaders.GetRouteId(context) == _id;
        if (isThisEdge) Workers.Accept();
        context.Response.StatusCode = isThisEdge ? StatusCodes.Status204NoContent : StatusCodes.Status410Gone;
        return Task.CompletedTask;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var backoff = new Backoff(PollInterval, RetryDelayMax);
        try
        {
            while (true)
            {
                _isRequested = false;
                var wantsReport = !Workers.WasAccepted && !Workers.IsRejected;
                await notices.SendAsync(
                    new EdgeAnnouncement(_id, address.Source, Workers.WasAccepted, wantsReport), stoppingToken);
                Workers.ExpectResponseWithin(ResponseWaitMax);
                await WaitUntilDueAsync(backoff.Next(), stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping.
        }
    }

    // The edges poll at random times, so usually one of them answers a request before the others notice it.
    private async Task WaitUntilDueAsync(TimeSpan retryDelay, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            await Task.Delay(_jitter.Around(PollInterval), time, cancellationToken);
            if (_isRequested) return;
            if (Workers.IsRejected && time.GetElapsedTime(start) >= retryDelay) return;
        }
    }

    private void Handle(RegionNotice notice)
    {
        switch (notice)
        {
            case AddressRequest:
                _isRequested = true;
                break;
            case EdgeAnnouncement { IsVerified: true } when Workers.WasAccepted:
                _isRequested = false;
                break;
            case UnreachableReport report when report.Edge == _id:
                Record(report);
                break;
        }
    }

    private void Record(UnreachableReport report)
    {
        if (Workers.IsRejected) return;
        if (Workers.RejectUnlessAccepted()) LogUnreachable(report.Worker, address.Source, report.Reason);
    }

    [LoggerMessage(3039, LogLevel.Error,
        "Worker {Worker} cannot connect to this edge at {Advertised}: {Reason} The edge is not ready until a worker "
        + "connects. Check --advertise, --secret-file and the certificates.")]
    private partial void LogUnreachable(string worker, string advertised, string reason);
}
