using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Millrace.Management.Store;
using Npgsql;

namespace Millrace.Management.Import;

/// <summary>
/// Replaces all rows of a PostgreSQL database with those of a SQLite database. The tables and columns come from the
/// databases themselves, so a migration cannot add one that is left behind.
/// </summary>
/// <param name="target">A connection with an open transaction.</param>
internal sealed class TableCopy(SqliteConnection source, NpgsqlConnection target, CancellationToken cancellationToken)
{
    private const string TablesSql =
        "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT GLOB '__EF*' AND name NOT GLOB 'sqlite_*'";

    /// <summary>Copies every table, and reads it back. Returns the number of rows.</summary>
    /// <exception cref="ManagementStoreException">A table differs from its source.</exception>
    public async Task<long> RunAsync()
    {
        var rows = 0L;
        foreach (var table in await ReadAsync(source, TablesSql).ToListAsync(cancellationToken))
            rows += await CopyAsync($"\"{table[0]}\"");
        return rows;
    }

    private async Task<long> CopyAsync(string table)
    {
        var (own, columns) = (await ReadColumnsAsync(source, table), await ReadColumnsAsync(target, table));
        if (!own.Keys.Order().SequenceEqual(columns.Keys.Order()))
        {
            throw new ManagementStoreException(
                $"The server's table {table} is from another version. Start this version of the server once.");
        }
        var (names, types) = (string.Join(", ", columns.Keys.Select(name => $"\"{name}\"")), columns.Values.ToArray());
        var select = $"SELECT {names} FROM {table}";
        var rows = ReadAsync(source, select).Select(row => row.Zip(types, ChangeType).ToArray());

        // The audit log's triggers would reject the deletion of an earlier copy.
        await ExecuteAsync($"ALTER TABLE {table} DISABLE TRIGGER USER; DELETE FROM {table}");
        await using (var import = await target.BeginBinaryImportAsync(
            $"COPY {table} ({names}) FROM STDIN (FORMAT BINARY)", cancellationToken))
        {
            await foreach (var row in rows) await import.WriteRowAsync(cancellationToken, row);
            await import.CompleteAsync(cancellationToken);
        }
        await ExecuteAsync($"ALTER TABLE {table} ENABLE TRIGGER USER");
        var (expected, found) = (await DigestAsync(rows), await DigestAsync(ReadAsync(target, select)));
        return found == expected
            ? found.Count
            : throw new ManagementStoreException($"The copy of the table {table} differs from the server's table.");
    }

    private static object ChangeType(object value, Type type) =>
        value is DBNull ? value : Convert.ChangeType(value, type, CultureInfo.InvariantCulture);

    // The sum does not depend on the order of the rows.
    private static async Task<(long Count, UInt128 Sum)> DigestAsync(IAsyncEnumerable<object[]> rows)
    {
        var (count, sum) = (0L, UInt128.Zero);
        await foreach (var row in rows)
        {
            var text = JsonSerializer.SerializeToUtf8Bytes(row.Select(value => value is DBNull ? null : value));
            sum = unchecked(sum + BitConverter.ToUInt128(SHA256.HashData(text)));
            count++;
        }
        return (count, sum);
    }

    private async Task<Dictionary<string, Type>> ReadColumnsAsync(DbConnection connection, string table)
    {
        await using var command = CreateCommand(connection, $"SELECT * FROM {table} LIMIT 0");
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        return Enumerable.Range(0, reader.FieldCount).ToDictionary(reader.GetName, reader.GetFieldType);
    }

    private async IAsyncEnumerable<object[]> ReadAsync(DbConnection connection, string sql)
    {
        await using var command = CreateCommand(connection, sql);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        while (await reader.ReadAsync(cancellationToken))
        {
            var row = new object[reader.FieldCount];
            reader.GetValues(row);
            yield return row;
        }
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var command = CreateCommand(target, sql);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private static DbCommand CreateCommand(DbConnection connection, string sql)
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // The statements contain only the names of tables and columns.
        command.CommandText = sql;
#pragma warning restore CA2100
        return command;
    }
}
