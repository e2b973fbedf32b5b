using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;

namespace Millrace.Identity.Following;

/// <summary>
/// Notifies the management service when this process shuts down. Tenant limits are divided among the running edges, so
/// the other edges can then raise their limits immediately instead of after a one-minute timeout. This service stops
/// after the HTTP server and <see cref="IdentityFollower"/>.
/// </summary>
internal sealed partial class EdgeDeregistration(
    IIdentityFeed feed, IdentityCache known, IdentityReader reader, IOptions<IdentityOptions> options,
    TimeProvider time, ILogger<EdgeDeregistration> log) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(options.Value.CallTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var after = known.Table?.AppliedRevision ?? 0;
            await feed.GetChangesAsync(reader with { IsLeaving = true }, after, TimeSpan.Zero, either.Token);
        }
        catch (Exception exception) when (exception is IdentityFeedException or OperationCanceledException)
        {
            LogUntold(exception.Message);
        }
    }

    [LoggerMessage(10020, LogLevel.Warning,
        "Could not deregister from the management service, which will count this process as live for another minute: "
        + "{Reason}")]
    private partial void LogUntold(string reason);
}
