using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>
/// Checks the ledger table at startup. A misconfigured table prevents startup. If the database is unreachable, the
/// check is retried in the background and <see cref="LedgerHealth"/> reports the ledger as not ready.
/// </summary>
internal sealed partial class DynamoStartupCheck(
    DynamoLedger ledger, LedgerHealth health, IOptions<DynamoLedgerOptions> options, TimeProvider time,
    ILogger<DynamoStartupCheck> logger) : BackgroundService
{
    /// <inheritdoc/>
    /// <exception cref="UsageLedgerException">
    /// The table is misconfigured, or the database rejected the request.
    /// </exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!await TryCheckAsync(refuse: true, cancellationToken)) await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            do await Task.Delay(options.Value.ProbeInterval, time, stoppingToken);
            while (!await TryCheckAsync(refuse: false, stoppingToken));
            LogFound(options.Value.Table);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping.
        }
    }

    private async Task<bool> TryCheckAsync(bool refuse, CancellationToken cancellationToken)
    {
        try
        {
            if (await ledger.CheckAsync(cancellationToken) is { } misfit) throw new UsageLedgerException(misfit);
            health.Unready = null;
            return true;
        }
        catch (UsageLedgerException exception) when (
            !refuse || DynamoFailure.IsTransient(exception.InnerException))
        {
            if (health.Unready != exception.Message) LogUnready(exception.Message);
            health.Unready = exception.Message;
            return false;
        }
    }

    [LoggerMessage(8510, LogLevel.Error, "The usage ledger is not ready; retrying in the background. {Reason}")]
    private partial void LogUnready(string reason);

    [LoggerMessage(8511, LogLevel.Information, "The usage ledger table {Table} is ready.")]
    private partial void LogFound(string table);
}
