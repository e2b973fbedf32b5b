using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// Reads the SQLite ledger. Each page uses a separate query, so that a long read does not block checkpointing of the
/// write-ahead log. Each read opens its own connection.
/// </summary>
internal sealed class SqliteLedgerReader(string folder) : IUsageRows
{
    private const int PageRows = 1_000;
    private const string Columns = "lane, class, answers, billable, bytes_in, bytes_out, pixels";
    private const string SumsSql = """
        SELECT tenant, minute, '', lane, class, sum(answers), sum(billable), sum(bytes_in), sum(bytes_out), sum(pixels)
        FROM usage WHERE tenant = $tenant AND minute >= $from AND minute < $until
        GROUP BY minute, lane, class ORDER BY minute, lane, class
        """;

    private const string DaysSql = $"""
        SELECT tenant, minute, '', {Columns} FROM daily
        WHERE tenant = $tenant AND minute >= $from AND minute < $until ORDER BY minute, lane, class
        """;

    private const string RowsOfTenantSql = $"""
        SELECT tenant, minute, key, {Columns} FROM usage
        WHERE tenant = $tenant AND minute < $until AND (minute, key) > ($from, $key) ORDER BY minute, key LIMIT $most
        """;

    private const string RowsSql = $"""
        SELECT tenant, minute, key, {Columns} FROM usage
        WHERE minute < $until AND (minute, tenant, key) > ($from, $tenant, $key)
        ORDER BY minute, tenant, key LIMIT $most
        """;

    private const string AllDaysSql = """
        SELECT tenant, minute, sum(row_count), sum(row_count) || ' ' || sum(answers) || ' ' || sum(billable)
        FROM daily GROUP BY tenant, minute
        """;

    // Besides usage and epochs, these tables only speed up reads and detect repeated deliveries.
    private const string UnknownTablesSql = """
        SELECT name FROM sqlite_schema
        WHERE type = 'table' AND name NOT IN ('usage', 'epochs', 'daily', 'jobs', 'rolled_up')
        """;

    private const string EpochsSql = """
        SELECT recorder, epoch, began_ms, delivered, reaches_ms, ended FROM epochs
        WHERE NOT ended OR reaches_ms >= $after ORDER BY recorder, epoch
        """;

    /// <summary>
    /// Implements <see cref="IUsageLedger.ReadAsync"/> with one query per subrange. A subrange covers at most one day
    /// (12,960 totals).
    /// </summary>
    public async IAsyncEnumerable<UsageSum> ReadSumsAsync(
        string tenant, MinuteRange minutes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Yield so that the synchronous disk I/O does not block the caller's thread.
        await Task.Yield();
        using var file = LedgerFile.OpenForReading(folder);
        foreach (var part in minutes.SplitExponentially())
        {
            cancellationToken.ThrowIfCancellationRequested();
            var sums = Query(
                file, SumsSql, ReadRow, ("$tenant", tenant), ("$from", part.From), ("$until", part.Until));
            foreach (var row in sums) yield return row.Sum;
        }
    }

    /// <summary>Implements <see cref="IUsageLedger.ReadDaysAsync"/>.</summary>
    /// <exception cref="UsageLedgerException">No writer has added the daily totals yet.</exception>
    public async IAsyncEnumerable<UsageSum> ReadDaysAsync(
        string tenant, MinuteRange days, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        using var file = LedgerFile.OpenForReading(folder);
        cancellationToken.ThrowIfCancellationRequested();
        if (!Query(file, LedgerSchema.HasDailySql, reader => reader.GetBoolean(0))[0])
        {
            throw new UsageLedgerException(
                $"{file.Connection.DataSource} needs a migration. Start this version of the server on it once.");
        }
        var sums = Query(file, DaysSql, ReadRow, ("$tenant", tenant), ("$from", days.From), ("$until", days.Until));
        foreach (var row in sums) yield return row.Sum;
    }

    public IAsyncEnumerable<UsageRow> ReadRowsAsync(
        string? tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        RowsAsync(tenant, MinuteRange.Between(from, until), cancellationToken);

    /// <summary>Implements <see cref="IUsageLedger.ListEpochsAsync"/>.</summary>
    public async IAsyncEnumerable<UsageEpoch> ListEpochsAsync(
        DateTimeOffset endedAfter, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        using var file = LedgerFile.OpenForReading(folder);
        foreach (var epoch in Query(file, EpochsSql, ReadEpoch, ("$after", endedAfter.ToUnixTimeMilliseconds())))
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return epoch;
        }
    }

    /// <summary>Returns the name of a table that a copy of the rows and checkpoints would omit, or null.</summary>
    public string? FindUnknownTable()
    {
        using var file = LedgerFile.OpenForReading(folder);
        return Query(file, UnknownTablesSql, reader => reader.GetString(0)).FirstOrDefault();
    }

    public List<LedgerDay> ListDays()
    {
        using var file = LedgerFile.OpenForReading(folder);
        return Query(file, AllDaysSql, reader => new LedgerDay(
            reader.GetString(0), reader.GetInt64(1), reader.GetInt64(2), reader.GetString(3)));
    }

    /// <summary>Returns a tenant's rows with their keys, as they are at one instant.</summary>
    public List<LedgerRow> ReadRows(string tenant, MinuteRange minutes)
    {
        using var file = LedgerFile.OpenForReading(folder);
        return Query(
            file, RowsOfTenantSql, ReadRow, ("$tenant", tenant), ("$from", minutes.From), ("$key", ""),
            ("$until", minutes.Until), ("$most", int.MaxValue));
    }

    private async IAsyncEnumerable<UsageRow> RowsAsync(
        string? tenant, MinuteRange minutes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        using var file = LedgerFile.OpenForReading(folder);
        var sql = tenant is null ? RowsSql : RowsOfTenantSql;
        var last = (Minute: minutes.From, Tenant: tenant ?? "", Key: "");
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var page = Query(
                file, sql, ReadRow, ("$tenant", last.Tenant), ("$from", last.Minute), ("$key", last.Key),
                ("$until", minutes.Until), ("$most", PageRows));
            foreach (var row in page) yield return row.ToRow();
            if (page.Count < PageRows) yield break;
            last = (MinuteRange.ToMinuteNumber(page[^1].Sum.Minute), page[^1].Sum.Tenant, page[^1].Key);
        }
    }

    private static List<T> Query<T>(
        LedgerFile file, string sql, Func<SqliteDataReader, T> read, params ReadOnlySpan<(string, object)> values)
    {
        try
        {
            var (names, given) = (new string[values.Length], new object?[values.Length]);
            for (var i = 0; i < values.Length; i++) (names[i], given[i]) = values[i];
            using var statement = new Statement(file.Connection, sql, names);
            return statement.Query(read, given);
        }
        catch (SqliteException exception)
        {
            throw LedgerFile.ToLedgerException(file.Connection.DataSource, exception);
        }
    }

    private static LedgerRow ReadRow(SqliteDataReader reader) => new(
        reader.GetString(2),
        new UsageSum
        {
            Tenant = reader.GetString(0),
            Minute = MinuteRange.GetMinuteStart(reader.GetInt64(1)),
            Lane = (Lane)reader.GetInt32(3),
            Class = (UsageClass)reader.GetInt32(4),
            Answers = reader.GetInt64(5),
            Billable = reader.GetInt64(6),
            BytesIn = reader.GetInt64(7),
            BytesOut = reader.GetInt64(8),
            Pixels = reader.GetInt64(9),
        });

    private static UsageEpoch ReadEpoch(SqliteDataReader reader) => new(
        reader.GetString(0), reader.GetInt64(1), DateTimeOffset.FromUnixTimeMilliseconds(reader.GetInt64(2)),
        reader.GetInt64(3), DateTimeOffset.FromUnixTimeMilliseconds(reader.GetInt64(4)), reader.GetBoolean(5));
}
