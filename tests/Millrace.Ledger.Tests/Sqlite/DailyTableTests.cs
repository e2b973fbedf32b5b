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

    [Theory]
    [InlineData("")]
    [InlineData("DROP TRIGGER daily_replace; DROP TRIGGER daily_insert; DROP TRIGGER daily_delete; DROP TABLE daily")]
    public async Task FileOfVersion1_IsMigratedByTheWriterAndNotByAReader(string removal)
    {
        using var file = await WriteHistoryAsync();
        file.Execute($"PRAGMA user_version = 1; {removal}");
        var day = _history.From - _history.From.TimeOfDay;
        var days = _folder.CreateUnopened().ReadDaysAsync("one", day, day.AddDays(2), Cancel);
        await Assert.ThrowsAsync<UsageLedgerException>(async () => await days.ToListAsync(Cancel));

        var ledger = await _folder.OpenBothAsync();

        Assert.Equal(2, file.QueryInt64("PRAGMA user_version"));
        await _history.CheckAsync(ledger);
        await ledger.PutAsync(_history.Batches[0]);
        Assert.Equal(_history.Answers, file.QueryInt64("SELECT sum(answers) FROM daily"));
    }

    [Fact]
    public async Task ReadDays_DoesNotReadUsageRows()
    {
        using var file = await WriteHistoryAsync();
        file.Execute("DROP TABLE usage");
        var (day, cancel) = (_history.From - _history.From.TimeOfDay, TestContext.Current.CancellationToken);

        var days = await _folder.CreateUnopened().ReadDaysAsync("one", day, day.AddDays(2), cancel).ToListAsync(cancel);

        Assert.Equal(_history.Sums("one").Sum(sum => sum.Answers), days.Sum(sum => sum.Answers));
    }

    [Fact]
    public async Task DeletingUsageRows_DeletesTheirTotals()
    {
        using var file = await WriteHistoryAsync();

        file.Execute("DELETE FROM usage");

        Assert.Equal(0, file.QueryInt64("SELECT count(*) FROM daily"));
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
