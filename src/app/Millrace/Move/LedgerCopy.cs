using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Hosting.SingleServer;
using Millrace.Ledger;
using Millrace.Ledger.Dynamo;
using Millrace.Ledger.Import;

namespace Millrace.Move;

/// <summary>Copies the days of the server's usage ledger that have changed since the last run.</summary>
internal sealed class LedgerCopy(
    SourceServer server, StoreClients region, MoveJournal journal, CancellationToken cancel)
{
    public const string OmitOption = "--without-usage-history";

    private LedgerImport? _import;
    private string _outcome = "not copied, because the region has no ledger";

    /// <exception cref="UsageException">The region would lack the server's usage.</exception>
    public async Task CheckAsync(bool mayOmit)
    {
        if (region.Find<DynamoLedger>() is not { } target)
        {
            if (mayOmit) return;
            throw new UsageException(
                "The region has no ledger, so tenants would lose the usage API, its history and their budgets. Add "
                + $"ledger=URL to its region.conf, or accept that with {OmitOption}.");
        }
        if (server.Stores.Find<DynamoLedger>() is { } own)
        {
            await RequireSameAsync(own, target);
            _outcome = "already in the region's ledger";
            return;
        }
        _import = new(DataDirectory.GetLedgerPath(server.Data), target);
        if (!await _import.CheckAsync(cancel)) journal.ForgetDays();
    }

    public async Task RunAsync()
    {
        if (_import is { } import)
        {
            await import.CopyEpochsAsync(cancel);
            var (days, known) = (import.ListDays(), journal.ReadDays());
            var changed = days.FindAll(day => known.GetValueOrDefault(GetName(day)) != day.Version);
            await Progress.ForEachAsync(changed, "days of usage copied", day => CopyAsync(import, day), cancel);
            _outcome = $"{Report.Count(days.Sum(day => day.Rows), "row")} verified";
        }
        Console.Out.WriteLine("usage: " + _outcome);
    }

    private static string GetName(LedgerDay day) => $"{day.Tenant} {day.Minute}";

    private async Task CopyAsync(LedgerImport import, LedgerDay day)
    {
        await import.CopyAsync(day, cancel);
        journal.RecordDay(GetName(day), day.Version);
    }

    // One table can have several URLs, so tables are compared by the runs that they list.
    private async Task RequireSameAsync(DynamoLedger own, DynamoLedger target)
    {
        if (await target.CheckAsync(cancel) is { } misfit) throw new UsageException(misfit);
        if (!await ListRuns(own).Except(ListRuns(target)).AnyAsync(cancel)) return;
        throw new UsageException("The server's ledger is in another DynamoDB table. Name that one in ledger=.");

        IAsyncEnumerable<(string, long)> ListRuns(DynamoLedger ledger) =>
            ledger.ListEpochsAsync(DateTimeOffset.UnixEpoch, cancel).Select(epoch => (epoch.Recorder, epoch.Epoch));
    }
}
