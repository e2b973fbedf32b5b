using Microsoft.Extensions.Logging;
using Millrace.Billing.Originals;
using Millrace.Billing.Regions;
using Millrace.Core.Objects;
using Millrace.Core.Reports;
using Millrace.Core.Usage;

namespace Millrace.Billing.Reports;

/// <summary>
/// Reads the sources of a report with a timeout, and converts their failures to <see cref="BillingReportException"/>.
/// </summary>
internal sealed partial class SourceReader(ReportSources sources, TimeSpan timeout, TimeProvider time, ILogger logger)
{
    /// <summary>Billing's own store.</summary>
    public IObjectStore Store => sources.Store ?? throw new BillingReportException(
        "Management's settings lack the Storage section that names billing's object store.")
    { IsNotConfigured = true };

    public static IUsageLedger GetLedger(NamedLedger region) => region.Ledger ?? throw new BillingReportException(
        $"No usage ledger is configured for region {region.Region}.")
    { IsNotConfigured = true };

    /// <summary>Runs a read operation.</summary>
    /// <param name="source">The subject of the error message, which tenants can see.</param>
    public async Task<T> ReadAsync<T>(
        string source, Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            return await read(linked.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Fail(source, new TimeoutException($"The request exceeded Billing:ReportTimeout ({timeout})."));
        }
        catch (Exception exception) when (exception is IOException or UsageLedgerException or InvalidDataException
            or UnauthorizedAccessException)
        {
            throw Fail(source, exception);
        }
    }

    /// <summary>Returns the region records, including those of removed regions.</summary>
    public Task<IReadOnlyList<BillingRegion>> ListRegionsAsync(CancellationToken cancellationToken) =>
        ReadAsync("The region records", sources.Regions.ListAsync, cancellationToken);

    /// <summary>Returns those of the given regions that are declared lost.</summary>
    public async Task<List<BillingRegion>> SelectLostAsync(
        IReadOnlyList<BillingRegion> regions, CancellationToken cancellationToken)
    {
        if (regions.Count == 0 || sources.Store is null) return [];
        var survey = new RegionSurvey(sources.Store, sources.Regions, time);
        var lost = await ReadAsync("The history of the regions", survey.ReadLostAsync, cancellationToken);
        return [.. regions.Where(region => lost.Contains(region.Name))];
    }

    /// <summary>Returns the ledgers that can contain usage after a given time.</summary>
    public List<NamedLedger> SelectLedgers(IReadOnlyList<BillingRegion> regions, DateTimeOffset from) =>
        regions.Count == 0 ? [sources.Ledger] : NamedLedger.FromRegions(regions, from);

    /// <summary>Passes the totals that a query returns to a callback, and returns how complete they are.</summary>
    public Task<UsageFreshness> ReadLedgerAsync(
        NamedLedger region, DateTimeOffset from,
        Func<IUsageLedger, CancellationToken, IAsyncEnumerable<UsageSum>> query, Action<UsageSum> add,
        CancellationToken cancellationToken) => ReadAsync($"The usage ledger of region {region.Region}", async token =>
        {
            var ledger = GetLedger(region);

            // Each restart leaves an ended epoch. They affect the freshness only if no recorder is running.
            var epochs = await ledger.ListEpochsAsync(time.GetUtcNow(), token).ToListAsync(token);
            if (epochs.Count == 0) epochs = await ledger.ListEpochsAsync(from, token).ToListAsync(token);
            await foreach (var sum in query(ledger, token)) add(sum);
            return UsageFreshness.Compute(epochs, time.GetUtcNow());
        }, cancellationToken);

    /// <summary>Runs a read operation on the stores that can contain originals after a given time.</summary>
    public Task<T> ReadOriginalsAsync<T>(
        IReadOnlyList<BillingRegion> regions, DateTimeOffset from,
        Func<OriginalStores, CancellationToken, Task<T>> read, CancellationToken cancellationToken) => ReadAsync(
        "The size of the stored originals",
        async token => await read(
            await OriginalStores.OpenAsync(Store, sources.SharedOriginals, regions, from, token), token),
        cancellationToken);

    private BillingReportException Fail(string source, Exception cause)
    {
        LogUnreadable(logger, source, cause.Message);
        return new BillingReportException($"{source} cannot be read.", cause);
    }

    [LoggerMessage(9100, LogLevel.Warning, "{Source} cannot be read for a report: {Reason}")]
    private static partial void LogUnreadable(ILogger logger, string source, string reason);
}
