using Millrace.Billing.Plans;
using Millrace.Billing.Regions;
using Millrace.Billing.Sealing;
using Millrace.Billing.Sql;
using Millrace.Core.Objects;

namespace Millrace.Billing.Periods;

/// <summary>
/// Bills a month in three steps: stores an immutable snapshot of the inputs (the freeze), generates and stores the
/// invoices, and marks the month as billed. Repeating an interrupted call resumes the work and produces identical
/// output.
/// </summary>
internal sealed class Biller(
    IObjectStore store, SealLog log, IPlanHistory plans, BillingOptions options, TimeProvider time,
    RegionSurvey? survey = null)
{
    /// <summary>
    /// Bills a month. If the month is already billed, regenerates the invoices and verifies that they match the stored
    /// ones.
    /// </summary>
    /// <param name="take">Optional callback, invoked with each rendered invoice in invoice number order.</param>
    /// <exception cref="InvalidDataException">
    /// Stored data was modified or differs from the regenerated data.
    /// </exception>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    public async Task<BillOutcome> RunAsync(
        Period period, Func<RenderedInvoice, Task>? take, CancellationToken cancellationToken)
    {
        await log.ReadAsync(cancellationToken);
        var closes = await ListClosedPeriodsAsync(cancellationToken);
        var refusals = PeriodRules.Validate(period, time.GetUtcNow(), log, closes.Keys.ToHashSet());
        if (refusals.Count > 0) return new BillOutcome(refusals, null, null);
        var before = new List<PeriodFreeze>();
        foreach (var earlier in closes.Keys.Where(earlier => earlier.From < period.From).OrderBy(each => each.From))
            before.Add((await ReadFreezeAsync(earlier, cancellationToken))!.Value.Freeze);
        var (freeze, hash) = await ReadFreezeAsync(period, cancellationToken)
            ?? await FreezeAsync(period, before, cancellationToken);
        using var engine = new DuckDbEngine(options);
        var making = new InvoiceRun(store, engine, options, freeze, before);
        var close = await CloseAsync(period, hash, freeze, making, take, cancellationToken);
        return new BillOutcome([], freeze, close);
    }

    /// <summary>Lists the months that have been billed.</summary>
    public async Task<SortedDictionary<Period, ObjectKey>> ListClosedPeriodsAsync(CancellationToken cancellationToken)
    {
        var closed = new SortedDictionary<Period, ObjectKey>(
            Comparer<Period>.Create((one, other) => one.From.CompareTo(other.From)));
        await foreach (var head in store.ListAsync(BillingKeys.Periods, null, cancellationToken))
        {
            var text = head.Key.ToString()[BillingKeys.Periods.Length..].Split('/')[0];
            if (Period.TryParse(text, out var period) && head.Key == BillingKeys.Close(period))
                closed[period] = head.Key;
        }
        return closed;
    }

    private async Task<(PeriodFreeze Freeze, string Hash)?> ReadFreezeAsync(
        Period period, CancellationToken cancellationToken) =>
        await PeriodSerializer.ReadFreezeAsync(store, period, cancellationToken) is { } frozen
            ? (frozen.Value, frozen.Hash)
            : null;

    private async Task<(PeriodFreeze Freeze, string Hash)> FreezeAsync(
        Period period, List<PeriodFreeze> before, CancellationToken cancellationToken)
    {
        var regions = survey is null ? [] : await survey.ReadAsync(cancellationToken);
        var previous = await PeriodSerializer.ReadCloseAsync(store, period.Previous, cancellationToken);
        var (planPeriods, prices) = await ReadPlanPeriodsAsync(period, cancellationToken);
        var lost = await new EpochStatusReader(store, options).ReadLossesAsync(cancellationToken);
        var freeze = new PeriodFreeze
        {
            Period = period.ToString(),
            Previous = previous?.Hash ?? Seal.NoHash,
            FirstNumber = previous?.Value.NextNumber ?? 1,
            NumberPrefix = options.NumberPrefix,
            Seller = options.Seller,
            Forms = InvoiceRenderer.Latest,
            SealsThrough = log.Seals.Count,
            Seals = PeriodRules.SelectSeals(period, log, before),
            Prices = prices,
            PlanPeriods = planPeriods,
            Lost = [.. lost.Where(each => each.Epoch < period.Until.ToUnixTimeMilliseconds())],
            LostRegions = regions.Count == 0
                ? null
                : [.. regions.SelectMany(region => region.GetLosses(period.From, period.Until))],
        };
        var bytes = PeriodSerializer.Write(freeze);
        await store.PutAsync(BillingKeys.Freeze(period), bytes, PutMode.Create, cancellationToken);

        // Read the stored inputs back, because another process may have stored its own version first.
        return (await ReadFreezeAsync(period, cancellationToken))!.Value;
    }

    private async Task<(List<FrozenPlanPeriod> PlanPeriods, List<PlanPrices> Prices)> ReadPlanPeriodsAsync(
        Period period, CancellationToken cancellationToken)
    {
        var (planPeriods, prices) = (new List<FrozenPlanPeriod>(), new List<PlanPrices>());
        var places = new Dictionary<(string Plan, int Version), int>();
        await foreach (var planPeriod in plans.ReadAsync(period.From, period.Until, cancellationToken))
        {
            if (!places.TryGetValue((planPeriod.Plan, planPeriod.Version), out var place))
            {
                places[(planPeriod.Plan, planPeriod.Version)] = place = prices.Count;
                prices.Add(planPeriod.Prices);
            }
            var from = planPeriod.From > period.From ? planPeriod.From : period.From;
            var until = planPeriod.Until is { } end && end < period.Until ? end : period.Until;
            planPeriods.Add(new(planPeriod.Tenant, planPeriod.Plan, planPeriod.Version, from, until, place));
        }
        return (planPeriods, prices);
    }

    private async Task<PeriodClose> CloseAsync(
        Period period, string inputs, PeriodFreeze freeze, InvoiceRun making, Func<RenderedInvoice, Task>? take,
        CancellationToken cancellationToken)
    {
        var invoices = new List<ClosedInvoice>();
        var unrated = new List<UnratedUsage>();
        var waiting = new List<RenderedInvoice>();
        await foreach (var invoice in making.RunAsync(unrated, cancellationToken))
        {
            waiting.Add(InvoiceRenderer.Render(invoice, freeze.Forms));
            if (waiting.Count == options.StoreParallelism)
                await StoreAsync(period, waiting, invoices, take, cancellationToken);
        }
        await StoreAsync(period, waiting, invoices, take, cancellationToken);
        var close = new PeriodClose
        {
            Period = period.ToString(),
            Inputs = inputs,
            NextNumber = freeze.FirstNumber + invoices.Count,
            Invoices = invoices,
            Unrated = unrated,
        };
        await CreateAsync(BillingKeys.Close(period), PeriodSerializer.Write(close), cancellationToken);
        return close;
    }

    private async Task StoreAsync(
        Period period, List<RenderedInvoice> waiting, List<ClosedInvoice> invoices, Func<RenderedInvoice, Task>? take,
        CancellationToken cancellationToken)
    {
        await Task.WhenAll(waiting.SelectMany(made => made.GetFiles().Select(
            form => CreateAsync(
                BillingKeys.Invoice(period, made.Invoice.Number, form.Name), form.Bytes, cancellationToken))));
        foreach (var made in waiting)
        {
            invoices.Add(made.ToClosed());
            if (take is not null) await take(made);
        }
        waiting.Clear();
    }

    private async Task CreateAsync(ObjectKey key, byte[] bytes, CancellationToken cancellationToken)
    {
        if (await SmallObjects.CreateAsync(store, key, bytes, cancellationToken)) return;
        throw new InvalidDataException(
            $"The stored object '{key}' differs from the regenerated one. It was altered or was created by another "
            + "version of Millrace. The stored object was left unchanged.");
    }
}

/// <summary>The result of billing a month.</summary>
/// <param name="Refusals">The reasons why the month cannot be billed. Empty on success.</param>
/// <param name="Freeze">The frozen inputs, or null if the month was not billed.</param>
/// <param name="Close">The closing record, or null if the month was not billed.</param>
internal sealed record BillOutcome(IReadOnlyList<string> Refusals, PeriodFreeze? Freeze, PeriodClose? Close);
