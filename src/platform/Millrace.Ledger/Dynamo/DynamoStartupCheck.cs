using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Membership;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>Checks the table at startup, and reports the result in <see cref="LedgerHealth"/>.</summary>
internal sealed partial class DynamoStartupCheck(
    DynamoLedger ledger, LedgerHealth health, IOptions<DynamoLedgerOptions> options, TimeProvider time,
    ILogger<DynamoStartupCheck> logger, ProcessAcceptance? acceptance = null)
    : StartupCheck<UsageLedgerException>(options.Value.ProbeInterval, time)
{
    protected override Task CheckAsync(CancellationToken cancellationToken) =>
        ledger.EnsureTableAsync(cancellationToken);

    protected override bool IsTransient(UsageLedgerException exception) =>
        DynamoFailure.IsTransient(exception.InnerException);

    protected override void OnNotReady(string reason)
    {
        if (health.Unready != reason) LogUnready(reason);
        health.Unready = reason;
    }

    protected override void OnResponse(bool isAccepted)
    {
        if (isAccepted) acceptance?.Ledger.Accept();
        else acceptance?.Ledger.Reject();
    }

    protected override void OnRecovered()
    {
        health.Unready = null;
        LogFound(options.Value.Table);
    }

    [LoggerMessage(8510, LogLevel.Error, "The usage ledger is not ready; retrying in the background. {Reason}")]
    private partial void LogUnready(string reason);

    [LoggerMessage(8511, LogLevel.Information, "The usage ledger table {Table} is ready.")]
    private partial void LogFound(string table);
}
