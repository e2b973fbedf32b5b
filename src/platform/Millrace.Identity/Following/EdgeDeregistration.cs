using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;

namespace Millrace.Identity.Following;

/// <summary>
/// Tells management at the end that this process serves nobody any more: its part of tenants' limits is then the other
/// edges' at once, and not when management has not heard of it for a minute. It stops after whoever serves and follows.
/// </summary>
internal sealed partial class EdgeDeregistration(
    IIdentityFeed feed, KnownTenants known, IdentityReader reader, IOptions<IdentityOptions> options,
    TimeProvider time, ILogger<EdgeDeregistration> log) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(options.Value.CallTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var after = known.Table?.Reaches ?? 0;
            await feed.ChangesAsync(reader with { IsLeaving = true }, after, TimeSpan.Zero, either.Token);
        }
        catch (Exception exception) when (exception is IdentityFeedException or OperationCanceledException)
        {
            LogUntold(exception.Message);
        }
    }

    [LoggerMessage(10020, LogLevel.Warning,
        "Management was not told that this process ends, and counts it for a minute more: {Reason}")]
    private partial void LogUntold(string reason);
}
