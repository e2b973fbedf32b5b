using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Ledger.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Ledger.Tests.Sqlite;

public sealed class SqliteLedgerTests : IAsyncDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 2, 28, 12, 0, 0, TimeSpan.Zero);

    private readonly SqliteLedgerDirectory _folder = new();

    private string DatabasePath => Path.Combine(_folder.Path, "ledger.db");

    public ValueTask DisposeAsync() => _folder.DisposeAsync();

    [Fact]
    public async Task Open_AfterClose_RetainsStoredData()
    {
        var history = History.Create(seed: 1, batches: 10);
        var first = await _folder.OpenBothAsync();
        foreach (var batch in history.Batches) await first.PutAsync(batch);
        await ((SqliteLedger)first.Ledger).DisposeAsync();

        var second = await _folder.OpenBothAsync();

        await history.CheckAsync(second);
    }

    [Fact]
    public async Task Open_WhileAnotherInstanceHasTheLock_Throws()
    {
        await _folder.OpenAsync();

        var failure = await Assert.ThrowsAsync<UsageLedgerException>(() => _folder.OpenAsync());

        Assert.Contains("Another process is using", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_WithACorruptFile_ReportsCorruption()
    {
        await File.WriteAllTextAsync(DatabasePath, new string('x', 10_000), TestContext.Current.CancellationToken);

        var failure = await Assert.ThrowsAsync<UsageLedgerException>(() => _folder.OpenAsync());

        Assert.Contains("is corrupted", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_WithAFileFromANewerBuild_Throws()
    {
        await (await _folder.OpenAsync()).DisposeAsync();
        using (var connection = new SqliteConnection($"Data Source={DatabasePath};Pooling=False"))
        {
            connection.Open();
            connection.Execute("PRAGMA user_version = 3");
        }

        var failure = await Assert.ThrowsAsync<UsageLedgerException>(() => _folder.OpenAsync());

        Assert.Contains("newer build", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReadRows_WhileAnotherInstanceHasTheLedgerOpen_Succeeds()
    {
        var history = History.Create(seed: 2, batches: 40);
        var ledger = await _folder.OpenBothAsync();
        foreach (var batch in history.Batches) await ledger.PutAsync(batch);
        await ledger.PutAsync(new UsageEpoch("edge", 1, Noon, 1, Noon, HasEnded: false));

        var beside = Unopened();
        var rows = await beside.RowsAsync(null, history.From, history.Until);

        Assert.Equal(history.Answers, rows.Sum(row => row.Sum.Answers));
        Assert.Single(await beside.EpochsAsync());
    }

    [Fact]
    public async Task ReadRows_AcrossSeveralPages_ReturnsAllRows()
    {
        var ledger = await _folder.OpenBothAsync();
        var sums = Enumerable.Range(0, 2_500).Select(i => Batches.Sum($"t{i % 3}", Noon.AddMinutes(i / 3), 1));
        await ledger.PutAsync(Batches.Create("edge", 1, [.. sums]));

        Assert.Equal(2_500, (await ledger.RowsAsync(null, Noon, Noon.AddDays(1))).Count);
        Assert.Equal(834, (await ledger.RowsAsync("t0", Noon, Noon.AddDays(1))).Count);
    }

    [Fact]
    public async Task ReadRows_WhenTheFileIsMissing_Throws()
    {
        await Assert.ThrowsAsync<UsageLedgerException>(() => Unopened().RowsAsync(null, Noon, Noon.AddDays(1)));
    }

    [Fact]
    public async Task Put_WhenTheFileIsFull_FailsAndKeepsExistingRows()
    {
        var ledger = await _folder.OpenAsync(new SqliteLedgerOptions { FileBytesMax = 1L << 20 });
        var both = new OpenLedger(ledger, ledger);
        await both.PutAsync(Batch(0, 10));

        var failure = await Assert.ThrowsAsync<UsageLedgerException>(() => both.PutAsync(Batch(1, 50_000)));

        Assert.Contains(
            "is full: Ledger:Sqlite:FileBytesMax limits it to 1048576 ", failure.Message, StringComparison.Ordinal);
        Assert.Equal(failure.Message, _folder.Health.Unready);
        Assert.Equal(10, (await both.RowsAsync(null, Noon, Noon.AddDays(1))).Count);
        await both.PutAsync(Batch(2, 10));
        Assert.Null(_folder.Health.Unready);
    }

    [Fact]
    public async Task Put_WhenRowsHaveExpired_DeletesThem()
    {
        var time = new FakeTimeProvider(Noon);
        var ledger = await _folder.OpenAsync(new SqliteLedgerOptions { Keep = TimeSpan.FromDays(2) }, time);
        var both = new OpenLedger(ledger, ledger);
        await both.PutAsync(Batch(0, 5_000));
        await both.PutAsync(new UsageEpoch("edge", 1, Noon, 1, Noon, HasEnded: true));
        await both.PutAsync(new UsageEpoch("edge", 2, Noon, 1, Noon, HasEnded: false));

        time.Advance(TimeSpan.FromDays(3));
        for (var i = 1; i < 5; i++) await both.PutAsync(Batches.Create("e", i, [Batches.Sum("b", Noon.AddDays(3), 1)]));

        Assert.Empty(await both.RowsAsync("a", Noon, Noon.AddDays(1)));
        Assert.Equal(4, (await both.RowsAsync(null, Noon, Noon.AddDays(4))).Count);
        Assert.Equal(2, Assert.Single(await both.EpochsAsync()).Epoch);
    }

    [Fact]
    public async Task Put_AfterDispose_Throws()
    {
        var ledger = await _folder.OpenAsync();
        await ledger.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(
            () => ledger.PutAsync(Batch(0, 1), TestContext.Current.CancellationToken));
    }

    private OpenLedger Unopened()
    {
        var ledger = _folder.CreateUnopened();
        return new OpenLedger(ledger, ledger);
    }

    // Spreads large batches over several tenants, because one tenant has at most 1,440 rows per day.
    private static UsageBatch Batch(int number, int rows)
    {
        var sums = Enumerable.Range(0, rows).Select(
            i => Batches.Sum("a" + new string('-', i / 600), Noon.AddMinutes(i % 600), 1));
        return Batches.Create("edge", number, [.. sums]);
    }
}
