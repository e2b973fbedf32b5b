using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>The tables of the ledger file, and the migrations that create them.</summary>
internal static class LedgerSchema
{
    /// <summary>Returns 1 if the file has the table of daily totals.</summary>
    public const string HasDailySql = "SELECT count(*) FROM sqlite_schema WHERE name = 'daily'";

    private const string UsageTables = """
        CREATE TABLE usage (
            tenant TEXT NOT NULL, minute INTEGER NOT NULL, key TEXT NOT NULL, lane INTEGER NOT NULL,
            class INTEGER NOT NULL, answers INTEGER NOT NULL, billable INTEGER NOT NULL, bytes_in INTEGER NOT NULL,
            bytes_out INTEGER NOT NULL, pixels INTEGER NOT NULL, PRIMARY KEY (tenant, minute, key)) WITHOUT ROWID;
        CREATE INDEX usage_by_minute ON usage (minute);
        CREATE TABLE epochs (
            recorder TEXT NOT NULL, epoch INTEGER NOT NULL, began_ms INTEGER NOT NULL, delivered INTEGER NOT NULL,
            reaches_ms INTEGER NOT NULL, ended INTEGER NOT NULL, PRIMARY KEY (recorder, epoch)) WITHOUT ROWID
        """;

    // A job with a usage row of its own has been counted.
    private const string JobTables = """
        CREATE TABLE IF NOT EXISTS jobs (
            minute INTEGER NOT NULL, job INTEGER NOT NULL, PRIMARY KEY (minute, job)) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS rolled_up (hour INTEGER PRIMARY KEY);
        INSERT OR IGNORE INTO jobs SELECT minute, job_fingerprint(substr(key, 3)) FROM usage WHERE key GLOB 'j#*'
        """;

    // The totals by tenant, day, lane and class. INSERT OR REPLACE does not fire delete triggers, so daily_replace
    // subtracts the row that is being replaced.
    private static readonly string DailyTable = $"""
        CREATE TABLE daily (
            tenant TEXT NOT NULL, minute INTEGER NOT NULL, lane INTEGER NOT NULL, class INTEGER NOT NULL,
            row_count INTEGER NOT NULL, answers INTEGER NOT NULL, billable INTEGER NOT NULL, bytes_in INTEGER NOT NULL,
            bytes_out INTEGER NOT NULL, pixels INTEGER NOT NULL, PRIMARY KEY (tenant, minute, lane, class))
            WITHOUT ROWID;
        {Accumulate('+', "true")};
        CREATE TRIGGER daily_replace BEFORE INSERT ON usage BEGIN {Accumulate('-', HasKeyOf("new"))}; END;
        CREATE TRIGGER daily_insert AFTER INSERT ON usage BEGIN {Accumulate('+', HasKeyOf("new"))}; END;
        CREATE TRIGGER daily_delete BEFORE DELETE ON usage BEGIN
            {Accumulate('-', HasKeyOf("old"))};
            DELETE FROM daily WHERE tenant = old.tenant AND minute = old.minute / 1440 * 1440 AND row_count = 0;
        END
        """;

    public static DatabaseSchema Layout { get; } = new([connection => connection.Execute(UsageTables), AddTotals]);

    // Releases up to 0.6 added these tables without a new version, so a file can have any of them.
    private static void AddTotals(SqliteConnection connection)
    {
        connection.CreateFunction("job_fingerprint", (string id) => LedgerTables.GetJobFingerprint(Guid.Parse(id)));
        connection.Execute(JobTables);
        var hasDaily = connection.QueryInt64(HasDailySql) > 0;
        if (!hasDaily) connection.Execute(DailyTable);
    }

    private static string HasKeyOf(string row) => $"(tenant, minute, key) = ({row}.tenant, {row}.minute, {row}.key)";

    private static string Accumulate(char sign, string condition) => $"""
        INSERT INTO daily
            SELECT tenant, minute / 1440 * 1440, lane, class, {sign}1, {sign}answers, {sign}billable, {sign}bytes_in,
                {sign}bytes_out, {sign}pixels
            FROM usage WHERE {condition}
        ON CONFLICT DO UPDATE SET row_count = row_count + excluded.row_count, answers = answers + excluded.answers,
            billable = billable + excluded.billable, bytes_in = bytes_in + excluded.bytes_in,
            bytes_out = bytes_out + excluded.bytes_out, pixels = pixels + excluded.pixels
        """;
}
