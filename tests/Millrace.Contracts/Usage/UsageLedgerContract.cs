using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Testing;

namespace Millrace.Contracts.Usage;

/// <summary>
/// Contract tests for <see cref="IUsageLedger"/>. Each adapter has a subclass that runs on the real engine.
/// </summary>
public abstract partial class UsageLedgerContract : IAsyncLifetime
{
    private static readonly DateTimeOffset Noon = new(2026, 2, 28, 12, 0, 0, TimeSpan.Zero);

    /// <summary>Creates an empty ledger.</summary>
    protected abstract ValueTask<OpenLedger> CreateAsync();

    /// <inheritdoc/>
    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <summary>Closes every ledger that the test created and deletes its contents.</summary>
    public abstract ValueTask DisposeAsync();

    [Fact]
    public async Task Read_WithSeveralRecorders_SumsByMinuteLaneAndClass()
    {
        var ledger = await CreateAsync();
        await ledger.PutAsync(Batches.Create("edge-1", 1, [Batches.Sum("a", Noon, 3), Batches.Sum("a", Minute(1), 5)]));
        await ledger.PutAsync(Batches.Create(
            "edge-2", 1, [Batches.Sum("a", Noon, 4), Batches.Sum("a", Noon, 1, Lane.Heavy, UsageClass.Avif)]));

        var sums = await ledger.ReadAsync("a", Noon, Minute(2));

        Assert.Equal(
            [
                Batches.Sum("a", Noon, 7), Batches.Sum("a", Noon, 1, Lane.Heavy, UsageClass.Avif),
                Batches.Sum("a", Minute(1), 5),
            ],
            sums);
    }

    [Fact]
    public async Task Read_ForOneTenant_ExcludesOtherTenants()
    {
        var ledger = await CreateAsync();
        string[] tenants = ["a", "a-b", "ab", "b"];
        await ledger.PutAsync(
            Batches.Create("edge", 1, [.. tenants.Select((name, i) => Batches.Sum(name, Noon, i + 1))]));

        foreach (var (i, name) in tenants.Index())
        {
            Assert.Equal([Batches.Sum(name, Noon, i + 1)], await ledger.ReadAsync(name, Noon, Minute(1)));
        }
        Assert.Empty(await ledger.ReadAsync("c", Noon, Minute(1)));
    }

    [Fact]
    public async Task Read_WithTimeRange_IncludesStartAndExcludesEnd()
    {
        var ledger = await CreateAsync();
        var midnight = Noon.AddHours(12);
        DateTimeOffset[] minutes =
            [Noon, Minute(1), midnight.AddMinutes(-1), midnight, midnight.AddMinutes(1), midnight.AddDays(1)];
        await ledger.PutAsync(Batches.Create("edge", 1, [.. minutes.Select(minute => Batches.Sum("a", minute, 1))]));

        async Task<IEnumerable<DateTimeOffset>> MinutesAsync(DateTimeOffset from, DateTimeOffset until) =>
            (await ledger.ReadAsync("a", from, until)).Select(sum => sum.Minute);

        Assert.Equal([Minute(1)], await MinutesAsync(Minute(1), Minute(2)));
        Assert.Equal(minutes[1..3], await MinutesAsync(Noon.AddSeconds(1), midnight));
        Assert.Equal(minutes[3..5], await MinutesAsync(midnight, midnight.AddHours(24)));
        Assert.Equal(minutes, await MinutesAsync(Noon, midnight.AddDays(2)));
        Assert.Empty(await MinutesAsync(Minute(1), Minute(1)));
        Assert.Empty(await MinutesAsync(Minute(1), Noon));
    }

    [Fact]
    public async Task Read_WithRangeOver400Days_Throws()
    {
        var ledger = await CreateAsync();

        Assert.Empty(await ledger.ReadAsync("a", Noon.AddDays(-400), Noon));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => ledger.ReadAsync("a", Noon.AddDays(-401), Noon));
    }

    [Fact]
    public async Task Read_WhenPartlyEnumerated_DoesNotLoadWholeDay()
    {
        var ledger = await CreateAsync();
        await ledger.PutAsync(Batches.Create("edge-1", 1, [.. Enumerable.Range(0, 20).Select(
            minute => Batches.Sum("a", Minute(minute), 1))]));
        await using var reader = ledger.Ledger.ReadAsync("a", Noon, Noon.AddHours(12), CancellationToken.None)
            .GetAsyncEnumerator(TestContext.Current.CancellationToken);
        Assert.True(await reader.MoveNextAsync());

        // The reader can see this batch only if it has not already loaded that part of the day.
        await ledger.PutAsync(Batches.Create("edge-2", 1, [Batches.Sum("a", Noon.AddHours(11), 5)]));

        var last = reader.Current;
        while (await reader.MoveNextAsync()) last = reader.Current;
        Assert.Equal(Batches.Sum("a", Noon.AddHours(11), 5), last);
    }

    [Fact]
    public async Task Put_SameBatchThreeTimes_CountsOnce()
    {
        var ledger = await CreateAsync();
        var batch = Batches.Create("edge", 1, [Batches.Sum("a", Noon, 3)], [Batches.Job("a", Noon, 7)]);

        for (var i = 0; i < 3; i++) await ledger.PutAsync(batch);

        Assert.Equal([3L, 1L], (await ledger.ReadAsync("a", Noon, Minute(1))).Select(sum => sum.Answers));
    }

    [Fact]
    public async Task Put_SameJobFromTwoRecorders_CountsOnce()
    {
        var ledger = await CreateAsync();
        var job = Batches.Job("a", Noon.AddSeconds(30.5), 7, results: 3);

        await ledger.PutAsync(Batches.Create("worker-1", 1, [], [job, Batches.Job("a", Noon, 8)]));
        await ledger.PutAsync(Batches.Create("worker-2", 9, [], [job, job]));

        var sum = Assert.Single(await ledger.ReadAsync("a", Noon, Minute(1)));
        Assert.Equal((2L, 4L, Lane.Bulk), (sum.Answers, sum.Billable, sum.Lane));
        Assert.Equal((2 * job.BytesIn, job.BytesOut + 100, 2 * job.Pixels), (sum.BytesIn, sum.BytesOut, sum.Pixels));
    }

    [Fact]
    public async Task Put_JobWithMixedResultClasses_CountsEachResultInItsClass()
    {
        var ledger = await CreateAsync();
        var job = Batches.Job("a", Noon, 7, results: 4) with
        {
            Class = UsageClass.Avif,
            Counts = new ResultCounts(3, 1, 0),
        };

        await ledger.PutAsync(Batches.Create("worker-1", 1, [], [job]));
        await ledger.PutAsync(Batches.Create("worker-2", 1, [], [job]));

        var sums = await ledger.ReadAsync("a", Noon, Minute(1));
        Assert.Equal(
            [(UsageClass.Standard, 0L, 3L, 0L), (UsageClass.Avif, 1, 1, job.BytesOut)],
            sums.Select(sum => (sum.Class, sum.Answers, sum.Billable, sum.BytesOut)));
        var rows = await ledger.RowsAsync(null, Noon, Minute(1));
        Assert.Equal((2, 4L), (rows.DistinctBy(row => row.Id).Count(), rows.Sum(row => row.Sum.Billable)));
    }

    [Fact]
    public async Task Put_WithDuplicateSumKeys_Throws()
    {
        var ledger = await CreateAsync();
        var batch = Batches.Create("edge", 1, [Batches.Sum("a", Noon, 3), Batches.Sum("a", Noon, 4)]);

        await Assert.ThrowsAsync<ArgumentException>(() => ledger.PutAsync(batch));

        Assert.Empty(await ledger.ReadAsync("a", Noon, Minute(1)));
    }

    [Fact]
    public async Task Put_EmptyBatch_Succeeds()
    {
        var ledger = await CreateAsync();

        await ledger.PutAsync(Batches.Create("edge", 1, []));

        Assert.Empty(await ledger.RowsAsync(null, Noon, Minute(1)));
    }

    [Fact]
    public async Task Put_WhenCanceled_Throws()
    {
        var ledger = await CreateAsync();
        using var cancelled = new CancellationTokenSource();
        await cancelled.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => ledger.Ledger.PutAsync(Batches.Create("edge", 1, [Batches.Sum("a", Noon, 1)]), cancelled.Token));
    }

    [Fact]
    public async Task ReadRows_ForAllTenants_ReturnsEachRowOnce()
    {
        var ledger = await CreateAsync();
        var history = History.Create(seed: 5, batches: 20);
        foreach (var batch in history.Batches) await ledger.PutAsync(batch);

        var rows = await ledger.RowsAsync(null, history.From, history.Until);

        var apart = new List<UsageRow>();
        foreach (var tenant in history.Tenants)
        {
            apart.AddRange(await ledger.RowsAsync(tenant, history.From, history.Until));
        }
        Assert.NotEmpty(rows);
        Assert.Equal(apart.OrderBy(row => row.Id), rows.OrderBy(row => row.Id));
        Assert.Equal(rows.Count, rows.Select(row => row.Id).Distinct().Count());
        Assert.All(rows, row => Assert.Matches("^[0-9a-f]{32}$", row.Id));
        Assert.Equal(history.Answers, rows.Sum(row => row.Sum.Answers));
    }

    [Fact]
    public async Task ReadRows_AfterReplay_ReturnsSameRows()
    {
        var ledger = await CreateAsync();
        var history = History.Create(seed: 6, batches: 5);
        foreach (var batch in history.Batches) await ledger.PutAsync(batch);
        var before = await ledger.RowsAsync(null, history.From, history.Until);

        foreach (var batch in history.Batches) await ledger.PutAsync(batch);

        var after = await ledger.RowsAsync(null, history.From, history.Until);
        Assert.NotEmpty(before);
        Assert.Equal(before.OrderBy(row => row.Id), after.OrderBy(row => row.Id));
    }

    private static DateTimeOffset Minute(int number) => Noon.AddMinutes(number);
}

/// <summary>Wraps both interfaces of a ledger and adds a timeout to each call.</summary>
public sealed record OpenLedger(IUsageLedger Ledger, IUsageRows Rows)
{
    public Task PutAsync(UsageBatch batch) =>
        Ledger.PutAsync(batch, CancellationToken.None).WaitAsync(Wait.DefaultTimeout);

    public Task PutAsync(UsageEpoch epoch) =>
        Ledger.PutEpochAsync(epoch, CancellationToken.None).WaitAsync(Wait.DefaultTimeout);

    public Task<List<UsageSum>> ReadAsync(string tenant, DateTimeOffset from, DateTimeOffset until) =>
        Ledger.ReadAsync(tenant, from, until, CancellationToken.None).ToListAsync().AsTask().Within();

    public Task<List<UsageRow>> RowsAsync(string? tenant, DateTimeOffset from, DateTimeOffset until) =>
        Rows.ReadRowsAsync(tenant, from, until, CancellationToken.None).ToListAsync().AsTask().Within();

    public Task<List<UsageEpoch>> EpochsAsync(DateTimeOffset endedAfter = default) =>
        Ledger.ListEpochsAsync(endedAfter, CancellationToken.None).ToListAsync().AsTask().Within();
}
