using System.Data.Common;
using System.Globalization;
using DuckDB.NET.Data;

namespace Millrace.Billing.Sql;

/// <summary>
/// An embedded DuckDB instance with memory and thread limits. Data that exceeds the memory limit spills to the work
/// directory. Runs one statement at a time. The queries are the <c>.sql</c> files in this directory, which other SQL
/// engines can also run.
/// </summary>
internal sealed class DuckDbEngine : IDisposable
{
    private const string Spill = "spill";
    private static readonly (string Name, string Type)[] Columns =
    [
        ("id", "VARCHAR"), ("tenant", "VARCHAR"), ("at_ms", "BIGINT"), ("lane", "INTEGER"), ("class", "INTEGER"),
        ("bytes_in", "BIGINT"), ("bytes_out", "BIGINT"), ("pixels", "BIGINT"), ("results", "INTEGER"),
        ("avif_results", "INTEGER"), ("animation_results", "INTEGER"), ("billable", "BOOLEAN"),
        ("recorder", "VARCHAR"), ("epoch", "BIGINT"), ("sequence", "BIGINT"),
    ];

    private static readonly string[] SumColumns =
    [
        "tenant", "from_ms", "lane", "class", "answers", "billable", "bytes_in", "bytes_out", "pixels",
        "paid_bytes_in", "paid_bytes_out", "paid_pixels",
    ];

    private readonly DuckDBConnection _connection;

    /// <summary>Starts an in-memory DuckDB instance with the configured limits.</summary>
    public DuckDbEngine(BillingOptions options)
    {
        var spill = Directory.CreateDirectory(Path.Combine(options.TemporaryFolder, Spill));
        _connection = new DuckDBConnection("DataSource=:memory:");
        _connection.Open();
        Run($"SET memory_limit='{options.MemoryMebibytes.ToString(CultureInfo.InvariantCulture)}MiB'");
        Run($"SET temp_directory={QuoteLiteral(spill.FullName)}");
        Run("SET preserve_insertion_order=false");
        Run("SET enable_progress_bar=false");
        if (options.Threads > 0) Run($"SET threads={options.Threads.ToString(CultureInfo.InvariantCulture)}");
        Run($"CREATE TABLE no_usage ({string.Join(", ", Columns.Select(column => $"{column.Name} {column.Type}"))})");
        Run($"CREATE TABLE no_sums ({string.Join(", ", SumColumns.Select(GetSumColumnDefinition))})");
    }

    /// <summary>Loads an embedded <c>.sql</c> file by name.</summary>
    public static string LoadSql(string name)
    {
        using var stream = typeof(DuckDbEngine).Assembly.GetManifestResourceStream($"Millrace.Billing.Sql.{name}.sql")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    /// <summary>Quotes a path or name as a SQL string literal.</summary>
    public static string QuoteLiteral(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    /// <summary>
    /// Creates a view over segment files. The view is empty if there are no files. Columns that are missing from
    /// segments written by older versions are null.
    /// </summary>
    /// <param name="paths">The files, by the prefix that is added to their recorder names and IDs.</param>
    public void CreateUsageView(string view, ILookup<string, string> paths) => CreateView(
        view, [.. Columns.Select(column => column.Name)],
        $"(SELECT * FROM no_usage{string.Concat(paths.Select(BuildUsageUnion))})");

    /// <summary>Creates a view over totals files. The view is empty if there are no files.</summary>
    public void CreateSumsView(string view, IReadOnlyCollection<string> paths) =>
        CreateView(view, SumColumns, paths.Count == 0 ? "no_sums" : BuildReadParquet(paths));

    /// <summary>Executes a statement that returns no rows.</summary>
    /// <exception cref="InvalidDataException">A file could not be read or is not a valid segment.</exception>
    public void Run(string sql)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = sql;
        TranslateErrors(command.ExecuteNonQuery);
    }

    /// <summary>
    /// Writes the sorted result of a query to a Parquet file. Identical rows produce an identical file.
    /// </summary>
    public void Write(string sql, string path) =>
        Run(
            $"COPY ({sql} ORDER BY tenant, from_ms, lane, class) TO {QuoteLiteral(path)} (FORMAT parquet, COMPRESSION "
                + $"zstd)");

    /// <summary>Executes a query and streams its rows.</summary>
    /// <exception cref="InvalidDataException">A file could not be read or is not a valid segment.</exception>
    public IEnumerable<T> Query<T>(string sql, Func<DbDataReader, T> read)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = sql;
        command.UseStreamingMode = true;
        using var reader = TranslateErrors(command.ExecuteReader);
        while (TranslateErrors(reader.Read)) yield return read(reader);
    }

    /// <summary>Creates or replaces a table and inserts the specified rows.</summary>
    public void CreateTable<T>(string table, string columns, IEnumerable<T> rows, Action<IDuckDBAppenderRow, T> append)
    {
        Run($"CREATE OR REPLACE TABLE {table} ({columns})");
        using var appender = _connection.CreateAppender(table);
        foreach (var row in rows)
        {
            var line = appender.CreateRow();
            append(line, row);
            line.EndRow();
        }
    }

    public void Dispose() => _connection.Dispose();

    private static string GetSumColumnDefinition(string name) => name + name switch
    {
        "tenant" => " VARCHAR",
        "lane" or "class" => " INTEGER",
        _ => " BIGINT",
    };

    private static string BuildUsageUnion(IGrouping<string, string> paths)
    {
        var prefix = QuoteLiteral(paths.Key);
        var replace = paths.Key.Length == 0 ? "" : $"REPLACE ({prefix} || id AS id, {prefix} || recorder AS recorder) ";
        return $" UNION ALL BY NAME SELECT * {replace}FROM {BuildReadParquet(paths, ", union_by_name = true")}";
    }

    private static string BuildReadParquet(IEnumerable<string> paths, string options = "") =>
        $"read_parquet([{string.Join(", ", paths.Select(QuoteLiteral))}]{options})";

    private void CreateView(string view, string[] columns, string source) =>
        Run($"CREATE OR REPLACE VIEW {view} AS SELECT {string.Join(", ", columns)} FROM {source}");

    private static T TranslateErrors<T>(Func<T> act)
    {
        try
        {
            return act();
        }
        catch (DuckDBException exception)
        {
            throw new InvalidDataException($"DuckDB: {exception.Message}", exception);
        }
    }
}
