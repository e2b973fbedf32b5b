using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Millrace.Sqlite;

/// <summary>A statement that is compiled once. Used by one thread at a time.</summary>
public sealed class Statement : IDisposable
{
    private readonly SqliteCommand _command;

    /// <param name="connection">Outlives it.</param>
    /// <param name="sql">A constant of this program: what users send comes by parameters.</param>
    /// <param name="parameters">Their names, in the order in which values are given.</param>
    public Statement(SqliteConnection connection, string sql, params ReadOnlySpan<string> parameters)
    {
        _command = connection.CreateCommand();
#pragma warning disable CA2100 // what users send comes by parameters
        _command.CommandText = sql;
#pragma warning restore CA2100
        foreach (var name in parameters) _command.Parameters.Add(new SqliteParameter(name, null));
    }

    /// <returns>How many rows it has changed.</returns>
    public int Run(params ReadOnlySpan<object?> values)
    {
        Take(values);
        return _command.ExecuteNonQuery();
    }

    /// <summary>The one number that it finds; null when it finds none.</summary>
    public long? Number(params ReadOnlySpan<object?> values)
    {
        Take(values);
        return _command.ExecuteScalar() is { } found and not DBNull
            ? Convert.ToInt64(found, CultureInfo.InvariantCulture)
            : null;
    }

    /// <summary>All that it finds.</summary>
    public List<T> Rows<T>(Func<SqliteDataReader, T> read, params ReadOnlySpan<object?> values)
    {
        Take(values);
        using var reader = _command.ExecuteReader();
        var rows = new List<T>();
        while (reader.Read()) rows.Add(read(reader));
        return rows;
    }

    public void Dispose() => _command.Dispose();

    private void Take(ReadOnlySpan<object?> values)
    {
        for (var i = 0; i < values.Length; i++) _command.Parameters[i].Value = values[i] ?? DBNull.Value;
    }
}
