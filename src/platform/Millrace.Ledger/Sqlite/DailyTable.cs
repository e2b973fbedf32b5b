using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// The table of totals by tenant, day, lane and class. Triggers maintain it, so it remains exact when an older version
/// writes to the file after a downgrade.
/// </summary>
internal static class DailyTable
{
    /// <summary>Returns 1 if the file has the table. Files of release 0.3 and earlier do not.</summary>
    public const string ExistsSql = "SELECT count(*) FROM sqlite_schema WHERE name = 'daily'";

    // INSERT OR REPLACE does not fire delete triggers, so daily_replace subtracts the row that is being replaced.
    private static readonly string CreateSql = $"""
        BEGIN IMMEDIATE;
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
        END;
        COMMIT
        """;

    /// <summary>Creates the table from the existing usage rows if it is missing.</summary>
    /// <exception cref="SqliteException">The operation failed. The caller must roll back the transaction.</exception>
    public static void EnsureCreated(SqliteConnection connection)
    {
        if (connection.QueryInt64(ExistsSql) == 0) connection.Execute(CreateSql);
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
