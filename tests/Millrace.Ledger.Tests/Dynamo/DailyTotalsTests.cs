using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Ledger.Dynamo;
using Millrace.Testing;

namespace Millrace.Ledger.Tests.Dynamo;

[Trait("Suite", "engines")]
public sealed class DailyTotalsTests(SharedDynalite dynalite) : IAsyncLifetime
{
    private static readonly DateTimeOffset Day = new(2026, 2, 10, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset NextDay = Day.AddHours(24.5);

    private Func<ProxiedCall, Task> _beforeRelay = _ => Task.CompletedTask;
    private DynamoProxy _proxy = null!;
    private DynamoLedgerOptions _options = null!;
    private DynamoLedger _ledger = null!;

    public async ValueTask InitializeAsync()
    {
        _proxy = await DynamoProxy.OpenAsync((await dynalite.ServerAsync()).Endpoint, async call =>
        {
            await _beforeRelay(call);
            await call.RelayAsync();
        });
        _options = await dynalite.OptionsAsync() with { Endpoint = _proxy.Endpoint };
        _ledger = SharedDynalite.Open(_options);

        // One job in each hour of the day. These rows fill four pages.
        var jobs = Enumerable.Range(0, 24).Select(hour => Batches.Job("a", Day.AddHours(hour), hour));
        await _ledger.PutAsync(Batches.Create("worker", 1, [], [.. jobs]), Cancel);
    }

    public ValueTask DisposeAsync()
    {
        _ledger.Dispose();
        return _proxy.DisposeAsync();
    }

    [Fact]
    public async Task ReadDays_ReadsOnlyTheRowsAfterTheLastUpdate()
    {
        Assert.Equal((24, 4), await ReadMonthAsync());

        await _ledger.Totals.UpdateAsync(Day.AddHours(22.5), Cancel);
        await _ledger.PutAsync(CreateJob(Day.AddHours(22)), Cancel);
        Assert.Equal((25, 1), await ReadMonthAsync());

        await _ledger.Totals.UpdateAsync(NextDay, Cancel);
        Assert.Equal((25, 0), await ReadMonthAsync());
    }

    [Fact]
    public async Task ReadDays_AfterLateAndRepeatedDelivery_CountsTheRowOnce()
    {
        await _ledger.Totals.UpdateAsync(NextDay, Cancel);

        await _ledger.PutAsync(CreateJob(Day), Cancel);
        await _ledger.PutAsync(CreateJob(Day), Cancel);
        Assert.Equal((25, 4), await ReadMonthAsync());

        // The day's number since 1970 modulo 24 is 22, so it is checked at that hour.
        await _ledger.Totals.UpdateAsync(Day.AddDays(100).AddHours(22.5), Cancel);
        Assert.Equal((25, 0), await ReadMonthAsync());
    }

    [Fact]
    public async Task Update_WhenARowArrivesBeforeTheTotalsAreStored_DiscardsTheTotals()
    {
        _beforeRelay = call =>
            call.Body["Item"]?["z"] is null ? Task.CompletedTask : _ledger.PutAsync(CreateJob(Day), Cancel);

        await _ledger.Totals.UpdateAsync(NextDay, Cancel);

        Assert.Equal((25, 4), await ReadMonthAsync());
    }

    [Fact]
    public async Task Totals_ThatWereStoredWithUnseenRecords_AreComputedAgain()
    {
        await _ledger.Totals.UpdateAsync(NextDay, Cancel);
        using var client = await dynalite.ClientAsync();
        var row = DynamoItems.ToItem(LedgerRows.Create(CreateJob(Day)).Single(), _options.Keep);
        var index = (await client.ScanAsync(new(_options.Table), Cancel)).Items.Single(item => item.ContainsKey("z"));
        index["g"] = new() { N = "1" };

        await client.PutItemAsync(_options.Table, row, Cancel);
        await client.PutItemAsync(_options.Table, index, Cancel);
        Assert.Equal((25, 4), await ReadMonthAsync());

        await _ledger.Totals.UpdateAsync(NextDay.AddHours(1), Cancel);
        Assert.Equal((25, 0), await ReadMonthAsync());
    }

    [Fact]
    public async Task Updater_InARecorder_StoresTheTotals()
    {
        var time = new FakeTimeProvider(NextDay);
        await _ledger.PutEpochAsync(new UsageEpoch("worker", 1, Day, 24, NextDay, false), Cancel);
        using var updater = new DailyTotalsUpdater(_ledger, time, NullLogger<DailyTotalsUpdater>.Instance);

        await updater.StartAsync(Cancel);
        await WaitForTotalsAsync().WaitAsync(Wait.DefaultTimeout, Cancel);
        await updater.StopAsync(Cancel);

        Assert.Equal((24, 0), await ReadMonthAsync());

        async Task WaitForTotalsAsync()
        {
            while ((await ReadMonthAsync()).RowQueries > 0) time.Advance(DailyTotalsUpdater.Interval);
        }
    }

    private static UsageBatch CreateJob(DateTimeOffset at) =>
        Batches.Create("worker", 2, [], [Batches.Job("a", at, number: 100)]);

    private async Task<(long Responses, int RowQueries)> ReadMonthAsync()
    {
        var before = _proxy.Seen.Count;
        var days = await _ledger.ReadDaysAsync("a", Day.AddDays(-9), Day.AddDays(19), Cancel).ToListAsync(Cancel);
        var queries = _proxy.Seen.Skip(before).Count(call => call.Body["ExpressionAttributeValues"]?[":from"] != null);
        return (Assert.Single(days).Answers, queries);
    }
}
