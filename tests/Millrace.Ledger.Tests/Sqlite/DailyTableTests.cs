using Microsoft.Data.Sqlite;
using Millrace.Contracts.Usage;
using Millrace.Core.Usage;
using Millrace.Ledger.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Ledger.Tests.Sqlite;

public sealed class DailyTableTests : IAsyncDisposable
{
    private readonly SqliteLedgerDirectory _folder = new();
    private readonly History _history = History.Create(seed: 4, batches: 6);

    public ValueTask DisposeAsync() => _folder.DisposeAsync();

    [Fact]
    public async Task FileOfVersion1_WithoutTotals_IsMigratedByTheWriterAndNotByAReader()
    {
        using var file = await WriteHistoryAsync();
        file.Execute("PRAGMA user_version = 1");
        file.Execute(
            "DROP TRIGGER daily_replace; DROP TRIGGER daily_insert; DROP TRIGGER daily_delete; DROP TABLE daily");
        await Assert.ThrowsAsync<UsageLedgerException>(ReadAnswersAsync);

        var ledger = await _folder.OpenBothAsync();

        Assert.Equal(2, file.QueryInt64("PRAGMA user_version"));
        await _history.CheckAsync(ledger);
        await ledger.PutAsync(_history.Batches[0]);
        Assert.Equal(_history.Answers, file.QueryInt64("SELECT sum(answers) FROM daily"));
    }

    // The budgets are checked before the writer has started.
    [Fact]
    public async Task FileOfVersion1_WithTotals_IsReadableBeforeAndAfterTheMigration()
    {
        using var file = await WriteHistoryAsync();
        file.Execute("PRAGMA user_version = 1");

        var before = await ReadAnswersAsync();
        await _folder.OpenAsync();

        var expected = _history.Sums("one").Sum(sum => sum.Answers);
        Assert.Equal((expected, expected), (before, await ReadAnswersAsync()));
    }

    [Fact]
    public async Task ReadDays_DoesNotReadUsageRows()
    {
        using var file = await WriteHistoryAsync();
        file.Execute("DROP TABLE usage");

        Assert.Equal(_history.Sums("one").Sum(sum => sum.Answers), await ReadAnswersAsync());
    }

    [Fact]
    public async Task DeletingUsageRows_DeletesTheirTotals()
    {
        using var file = await WriteHistoryAsync();

        file.Execute("DELETE FROM usage");

        Assert.Equal(0, file.QueryInt64("SELECT count(*) FROM daily"));
    }

    private async Task<long> ReadAnswersAsync()
    {
        var day = _history.From - _history.From.TimeOfDay;
        var days = await _folder.CreateUnopened().ReadDaysAsync("one", day, day.AddDays(2), Cancel).ToListAsync(Cancel);
        return days.Sum(sum => sum.Answers);
    }

    private async Task<SqliteConnection> WriteHistoryAsync()
    {
        await using var ledger = _folder.CreateUnopened();
        await ledger.StartAsync(CancellationToken.None);
        foreach (var batch in _history.Batches) await ledger.PutAsync(batch, CancellationToken.None);
        return SqliteConnections.Open(
            LedgerFile.GetPath(_folder.Path), SqliteOpenMode.ReadWrite, TimeSpan.FromSeconds(30));
    }
}
