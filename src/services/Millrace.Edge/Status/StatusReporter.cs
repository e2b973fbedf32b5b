using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Poison;
using Millrace.Core.Status;

namespace Millrace.Edge.Status;

/// <summary>
/// Sends the edge's status to the management service, and applies the releases from quarantine that it returns. No
/// request waits for a report, so a failure affects only the overview.
/// </summary>
internal sealed partial class StatusReporter(
    IStatusReceiver receiver, IdentityReader reader, EdgeReportFactory reports, TrafficWindow traffic,
    IPoisonLedger ledger, IOptions<StatusOptions> options, TimeProvider time, ILogger<StatusReporter> log)
    : BackgroundService
{
    // The first report does not compete with startup for CPU time.
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FinalReportTimeout = TimeSpan.FromSeconds(1);

    private DateTimeOffset? _reportedAt;
    private bool _isFailing;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            for (var delay = FirstDelay; ; delay = options.Value.Interval)
            {
                await Task.Delay(delay, time, stoppingToken);
                await RunOnceAsync(reader, ReportTimeout, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The final report distinguishes a shutdown from a crash.
            if (_reportedAt is not null && !_isFailing)
                await RunOnceAsync(reader with { IsLeaving = true }, FinalReportTimeout, CancellationToken.None);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background loop: a failed report must not stop the edge.")]
    private async Task RunOnceAsync(IdentityReader sender, TimeSpan limit, CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            var now = traffic.Now;
            var releases = await receiver.ReportAsync(
                sender, reports.Create(_reportedAt ?? traffic.StartedAt), linked.Token);
            _reportedAt = now;
            foreach (var release in releases) await ApplyAsync(release, linked.Token);
            if (_isFailing) LogRecovered();
            _isFailing = false;
        }
        catch (Exception exception)
        {
            stopping.ThrowIfCancellationRequested();
            if (!_isFailing) LogFailed(timeout.IsCancellationRequested ? "The request timed out." : exception.Message);
            _isFailing = true;
        }
    }

    // Every edge of the region receives the release, and another edge may have applied it already.
    private async Task ApplyAsync(QuarantineRelease release, CancellationToken cancellationToken)
    {
        var fingerprint = new Fingerprint(release.Fingerprint);
        if (ledger.GetHistory(fingerprint).Active is not [.., var latest] || latest.At > release.LastAt) return;
        if (await ledger.ReleaseAsync(fingerprint, release.Operator, time.GetUtcNow(), cancellationToken))
            LogReleased(release.Fingerprint, release.Operator);
    }

    [LoggerMessage(3170, LogLevel.Warning,
        "Failed to report the edge's status to the management service. Image requests are not affected. {Reason}")]
    private partial void LogFailed(string reason);

    [LoggerMessage(3171, LogLevel.Information, "Status reports to the management service have resumed.")]
    private partial void LogRecovered();

    [LoggerMessage(3172, LogLevel.Information,
        "The image with fingerprint {Fingerprint} was released by {Operator} through the management service.")]
    private partial void LogReleased(string fingerprint, string @operator);
}
