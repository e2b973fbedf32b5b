using Microsoft.Data.Sqlite;
using Millrace.Sqlite;

namespace Millrace.Ledger.Sqlite;

/// <summary>
/// Makes one row of each tenant's minute, lane and class out of all that batches and jobs have told of it, once that is
/// old: hour by hour, each in a transaction of its own. The sums stay what they were. Used by one thread at a time.
/// </summary>
internal sealed class LedgerRollUp(SqliteConnection connection)
{
    /// <summary>Minutes that are rolled up together.</summary>
    public const int HourMinutes = 60;

    /// <summary>
    /// How old an hour is then. Until that who told what is known, so that it can be told again; receivers of exports
    /// take nothing older.
    /// </summary>
    public static readonly TimeSpan Age = TimeSpan.FromDays(40);

    // Keys of rows that are rolled up begin with an 'a', all others with a later letter: who reads by key meanwhile
    // never meets a minute's usage twice.
    private const string Sql = """
        BEGIN IMMEDIATE;
        INSERT INTO usage
            SELECT tenant, minute, 'a#' || lane || '#' || class, lane, class, sum(answers), sum(billable),
                sum(bytes_in), sum(bytes_out), sum(pixels)
            FROM usage WHERE minute >= $from AND minute < $until GROUP BY tenant, minute, lane, class;
        DELETE FROM usage WHERE minute >= $from AND minute < $until AND key >= 'b';
        DELETE FROM jobs WHERE minute >= $from AND minute < $until;
        INSERT INTO rolled_up VALUES ($from / 60);
        COMMIT
        """;

    private long _next;

    /// <summary>Rolls up the oldest hour that is old enough and is not yet.</summary>
    /// <returns>False when there was none.</returns>
    /// <exception cref="SqliteException">It could not; nothing is changed once it is rolled back.</exception>
    public bool Step(DateTimeOffset now)
    {
        // A clock that was far ahead for a while makes nothing old by what it has left behind, nor by itself.
        var latest = Number("SELECT max(minute) FROM usage", 0) ?? 0;
        var old = Math.Min(LedgerMinutes.Of(now), latest) - (long)Age.TotalMinutes;
        while (Number("SELECT min(minute) FROM usage WHERE minute >= $at", _next) is { } minute)
        {
            var hour = minute / HourMinutes;
            if ((hour + 1) * HourMinutes > old) return false;
            var isNew = Number("SELECT hour FROM rolled_up WHERE hour = $at", hour) is null;
            if (isNew) Run(hour * HourMinutes);
            _next = (hour + 1) * HourMinutes;
            if (isNew) return true;
        }
        return false;
    }

    private void Run(long from)
    {
        using var statement = new Statement(connection, Sql, "$from", "$until");
        statement.Run(from, from + HourMinutes);
    }

    private long? Number(string sql, long at)
    {
        using var statement = new Statement(connection, sql, "$at");
        return statement.Number(at);
    }
}
