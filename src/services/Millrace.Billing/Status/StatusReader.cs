using Millrace.Billing.Periods;
using Millrace.Billing.Regions;
using Millrace.Billing.Sealing;
using Millrace.Core.Objects;
using Millrace.Core.Reports;
using Millrace.Core.Usage;
using static Millrace.Billing.Status.StatusText;

namespace Millrace.Billing.Status;

/// <summary>Determines the progress of billing and anything that blocks it. Not thread-safe.</summary>
internal sealed class StatusReader(
    IObjectStore store, SealLog log, InventoryReader inventories, BillingOptions options, TimeProvider time)
{
    /// <summary>Creates a reader that leaves all stores unchanged.</summary>
    public static StatusReader CreateReadOnly(
        IObjectStore store, IUsageLedger? ledger, IBillingRegions? regions, BillingOptions options, TimeProvider time)
    {
        var survey = new RegionSurvey(store, regions, time) { IsReadOnly = true };
        var log = new SealLog(store, options);
        return new(store, log, new InventoryReader(survey.Store, ledger, survey, log, options, time), options, time);
    }

    /// <exception cref="IOException">Billing's own store or the region records could not be read.</exception>
    /// <exception cref="InvalidDataException">Stored data is missing or was modified.</exception>
    public async Task<BillingStatus> ReadAsync(CancellationToken cancellationToken)
    {
        await log.ReadAsync(cancellationToken);
        var inventory = await inventories.ReadAsync(cancellationToken);
        var billed = await BilledMonths.ListAsync(store, cancellationToken);
        DateTimeOffset? sealedUntil = log.First is { } first ? log.GetNextUnsealedHour(first) : null;
        List<string> months = billed.ConvertAll(month => month.ToString());
        List<string> details = [DescribeSeals(), .. months.Select(month => $"billed: {month}"), .. Describe(inventory)];
        if ((sealedUntil ?? inventory.GetFirstHour()) is not { } next) return new(null, months, null, [], details);
        var isDue = SealRules.IsDue(next, time.GetUtcNow(), options.SealDelay);
        if (!isDue)
        {
            details.Add(
                $"next: {FormatHour(next)}, due for sealing at {FormatTime(next.AddHours(1) + options.SealDelay)}");
        }

        // If the hour is not due yet, only the regions that cannot be read are reported as problems.
        List<string> problems = [.. isDue ? GetBlockers(next, inventory) : GetRegionProblems(next, inventory)];
        var month = GetNextMonth(billed, next, problems);
        return new(sealedUntil, months, month, [.. problems, .. GetLaterBlockers(next, isDue, inventory)], details);
    }

    private static IEnumerable<string> GetLaterBlockers(DateTimeOffset next, bool isDue, Inventory inventory)
    {
        var named = isDue ? SealRules.GetBlockers(next, inventory.GetAwaitedEpochs(next)) : [];
        return SealRules.GetLastingBlockers(next, inventory.Epochs)
            .ExceptBy(named.Select(blocker => blocker.Epoch), blocker => blocker.Epoch)
            .Where(blocker => !inventory.IsInLostRegion(blocker.Epoch, next))
            .Select(blocker => $"sealing will be blocked: {blocker}");
    }

    private NextBillingMonth GetNextMonth(List<Period> billed, DateTimeOffset nextHour, List<string> problems)
    {
        var start = log.First is null ? nextHour : log.Seals.Min(seal => seal.Hour);
        var month = Period.FromTime(billed is [.., var last] ? last.Until : start);
        var now = time.GetUtcNow();
        List<string> blockers = log.First is null && now >= month.Until
            ? ["No usage has been finalized. Run 'millrace bill seal'."]
            : [.. PeriodRules.Validate(month, now, log, billed.ToHashSet())];
        if (nextHour < month.Until) blockers.AddRange(problems);
        return new(month.ToString(), blockers.Count == 0, blockers);
    }

    private string DescribeSeals() => log.First is { } first
        ? $"sealed: {log.Seals.Count} entries, all hours from {FormatHour(first)} to "
            + FormatHour(log.GetNextUnsealedHour(first))
        : "sealed: nothing yet";

    private static IEnumerable<string> Describe(Inventory inventory) =>
    [
        .. inventory.Regions.Select(region => region.Describe()),
        .. inventory.Epochs.Where(epoch => !epoch.HasEnded).Select(epoch =>
            $"epoch {epoch.Id}: {FormatNumber(epoch.Delivered)} records, up to "
                + $"{FormatTime(epoch.Reaches)}{FormatClockOffset(epoch)}"),
        .. inventory.Lost.Select(FormatLoss),
        .. inventory.Regions.SelectMany(region => region.DescribeLosses()),
    ];

    private static IEnumerable<string> GetBlockers(DateTimeOffset hour, Inventory inventory) =>
        inventory.GetRegionBlockers(hour).Concat(SealRules.GetBlockers(hour, inventory.GetAwaitedEpochs(hour)))
            .Select(blocker => $"{FormatHour(hour)} is blocked: {blocker}");

    private static IEnumerable<string> GetRegionProblems(DateTimeOffset hour, Inventory inventory) =>
        inventory.Regions.Where(region => region is { IsActive: true, Problem: not null })
            .Select(region => $"region {region.Name}: {region.GetWaitReason(hour) ?? region.Problem}");

    private static string FormatClockOffset(EpochStatus epoch) =>
        epoch.Raw?.ClockOffset is { } offset && offset != TimeSpan.Zero
        ? $"; its clock is {(offset < TimeSpan.Zero ? "ahead" : "behind")} by {offset.Duration()}"
        : "";
}
