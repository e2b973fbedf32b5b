using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Ledger.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Ledger.Tests.Sqlite;

/// <summary>
/// Tests the roll-up that keeps the embedded ledger small: jobs are aggregated immediately, and other rows once they
/// are old enough.
/// </summary>
public sealed class LedgerRollUpTests : IAsyncDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 2, 28, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Old = LedgerRollUp.Age + TimeSpan.FromHours(2);

    private readonly SqliteLedgerDirectory _folder = new();
    private readonly FakeTimeProvider _time = new(Noon);

    public ValueTask DisposeAsync() => _folder.DisposeAsync();

    [Fact]
    public async Task Put_WithManyJobs_StoresOneRowPerMinuteAndClass()
    {
        var ledger = await OpenAsync();

        await ledger.PutAsync(Batches.Create("worker", 1, [], Jobs(1, 1_000)));
        await ledger.PutAsync(Next(Batches.Create("worker", 1, [], Jobs(501, 1_000))));

        Assert.Equal(2, (await ledger.RowsAsync(null, Noon, Noon.AddMinutes(1))).Count);
        Assert.Equal(1_500, Assert.Single(await ReadAsync(ledger)).Answers);
    }

    [Fact]
    public async Task RollUp_WhenRowsAreOld_MergesThemPerMinuteAndClassWithTheSameTotals()
    {
        var ledger = await OpenAsync();
        var history = History.Create(seed: 9, batches: 40);
        _time.SetUtcNow(history.Until);
        foreach (var batch in history.Batches) await ledger.PutAsync(batch);
        var before = await ledger.RowsAsync(null, history.From, history.Until);

        await AdvanceAndRollUpAsync(ledger);

        var after = await ledger.RowsAsync(null, history.From, history.Until);
        Assert.True(after.Count < before.Count, $"Expected fewer than {before.Count} rows, but found {after.Count}.");
        Assert.Equal(after.Count, after.DistinctBy(row => (row.Sum.Tenant, row.Sum.Minute, row.Sum.Lane, row.Sum.Class))
            .Count());
        await history.CheckAsync(ledger);

        // Batches that are delivered again after the roll-up must not be counted twice.
        foreach (var batch in history.Batches) await ledger.PutAsync(batch);
        await history.CheckAsync(ledger);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task RollUp_WhileAClockIsFarAhead_DoesNotTreatRowsAsOld(bool isOurs)
    {
        var ledger = await OpenAsync();
        await ledger.PutAsync(Batches.Create("worker", 1, [Batches.Sum("a", Noon, 3)]));
        var ahead = Noon + Old;
        if (isOurs) _time.SetUtcNow(ahead);
        for (var epoch = 1; epoch < 4; epoch++)
            await ledger.PutAsync(Batches.Create("edge", epoch, [Batches.Sum("b", isOurs ? Noon : ahead, 1)]));

        await ledger.PutAsync(Batches.Create("worker", 2, [Batches.Sum("a", Noon, 4)]));

        Assert.Equal(7, Assert.Single(await ReadAsync(ledger)).Answers);
    }

    [Fact]
    public async Task Prune_WhenInterruptedByShutdown_ResumesAfterRestart()
    {
        var tenants = Enumerable.Range(0, 2_500).Select(number => Batches.Sum($"t{number}", Noon, 1));
        var before = await _folder.OpenAsync(null, _time);
        await before.PutAsync(Batches.Create("worker", 1, [.. tenants]), TestContext.Current.CancellationToken);
        await AdvanceAndRollUpAsync(new OpenLedger(before, before));
        _time.Advance(new SqliteLedgerOptions().Keep);
        await before.PutAsync(CreateCurrentBatch(7), TestContext.Current.CancellationToken);
        await before.DisposeAsync();

        var ledger = await OpenAsync();
        Assert.NotEmpty(await ledger.RowsAsync(null, Noon, Noon.AddMinutes(1)));
        await ledger.PutAsync(CreateCurrentBatch(8));

        Assert.Null(_folder.Health.Unready);
        Assert.Empty(await ledger.RowsAsync(null, Noon, Noon.AddMinutes(1)));
    }

    [Fact]
    public async Task Open_WithAFileOfVersion1_ReturnsTheSameTotalsAndDeduplicatesJobs()
    {
        await (await _folder.OpenAsync(null, _time)).DisposeAsync();
        var jobs = Jobs(1, 50);
        WriteVersion1(jobs);

        var ledger = await OpenAsync();
        Assert.Equal(50, Assert.Single(await ReadAsync(ledger)).Answers);
        await ledger.PutAsync(Batches.Create("worker", 1, [], [.. jobs, .. Jobs(51, 1)]));
        Assert.Equal(51, Assert.Single(await ReadAsync(ledger)).Answers);
        await AdvanceAndRollUpAsync(ledger);

        Assert.Equal(51, Assert.Single(await ReadAsync(ledger)).Answers);
        Assert.Single(await ledger.RowsAsync(null, Noon, Noon.AddMinutes(1)));
    }

    [Fact]
    public async Task Open_WithAFullFileOfVersion1_FreesSpace()
    {
        var options = new SqliteLedgerOptions { FileBytesMax = 1L << 20 };
        await (await _folder.OpenAsync(options, _time)).DisposeAsync();
        WriteVersion1([.. Jobs(1, 20_000), Batches.Job("a", Noon + Old, 20_001)]);
        _time.Advance(Old);

        var opened = await _folder.OpenAsync(options, _time);
        Assert.True(opened.GetSpaceUsage().BytesUsed > options.FileBytesMax);
        var ledger = new OpenLedger(opened, opened);
        await ledger.PutAsync(CreateCurrentBatch(1));

        Assert.Equal(20_000, Assert.Single(await ReadAsync(ledger)).Answers);
        Assert.True(opened.GetSpaceUsage().BytesUsed < options.FileBytesMax / 2);
        Assert.Null(_folder.Health.Unready);
    }

    private async Task<OpenLedger> OpenAsync()
    {
        var ledger = await _folder.OpenAsync(null, _time);
        return new OpenLedger(ledger, ledger);
    }

    private static Task<List<UsageSum>> ReadAsync(OpenLedger ledger) =>
        ledger.ReadAsync("a", Noon, Noon.AddMinutes(1));

    private static UsageRecord[] Jobs(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(number => Batches.Job("a", Noon.AddSeconds(number % 60), number))];

    private static UsageBatch Next(UsageBatch batch) => batch with { First = batch.Last + 1, Last = batch.Last * 2 };

    private UsageBatch CreateCurrentBatch(int epoch) =>
        Batches.Create("edge", epoch, [Batches.Sum("b", _time.GetUtcNow(), 1)]);

    // Advances the clock and writes new batches. Each batch triggers the roll-up of one old hour.
    private async Task AdvanceAndRollUpAsync(OpenLedger ledger)
    {
        _time.Advance(Old);
        for (var epoch = 1; epoch < 6; epoch++) await ledger.PutAsync(CreateCurrentBatch(epoch));
    }

    private SqliteConnection Connect()
    {
        var connection = new SqliteConnection($"Data Source={Path.Combine(_folder.Path, "ledger.db")};Pooling=False");
        connection.Open();
        return connection;
    }

    // Rewrites the file in the oldest form of schema version 1, with one row per job and no jobs table.
    private void WriteVersion1(UsageRecord[] jobs)
    {
        using var connection = Connect();
        connection.Execute("DROP TABLE jobs; DROP TABLE rolled_up; PRAGMA user_version = 1; BEGIN");
        using var command = connection.CreateCommand();
        command.CommandText = "INSERT INTO usage VALUES ('a', $minute, $key, 2, 0, 1, $results, $in, $out, $pixels)";
        foreach (var job in jobs)
        {
            command.Parameters.Clear();
            command.Parameters.AddWithValue("$minute", job.At.ToUnixTimeSeconds() / 60);
            command.Parameters.AddWithValue("$key", $"j#{job.Id:N}");
            command.Parameters.AddWithValue("$results", job.Results);
            command.Parameters.AddWithValue("$in", job.BytesIn);
            command.Parameters.AddWithValue("$out", job.BytesOut);
            command.Parameters.AddWithValue("$pixels", job.Pixels);
            command.ExecuteNonQuery();
        }
        connection.Execute("COMMIT");
    }
}
