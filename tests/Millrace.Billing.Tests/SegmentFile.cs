using DuckDB.NET.Data;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Billing.Tests;

/// <summary>Writes raw segments in the recorders' format, using DuckDB as an independent Parquet writer.</summary>
internal static class SegmentFile
{
    private const string Columns =
        "id VARCHAR, tenant VARCHAR, at_ms BIGINT, lane INTEGER, class INTEGER, source VARCHAR, result VARCHAR, "
        + "bytes_in BIGINT, bytes_out BIGINT, pixels BIGINT, results INTEGER, status INTEGER, duration_us BIGINT, "
        + "billable BOOLEAN, recorder VARCHAR, epoch BIGINT, sequence BIGINT, shift_ms BIGINT, avif_results INTEGER, "
        + "animation_results INTEGER";

    /// <summary>Returns a Parquet segment that contains the records.</summary>
    /// <param name="columns">
    /// SQL select list of the columns to write. Omit columns to simulate an earlier build.
    /// </param>
    public static byte[] Write(IEnumerable<MarkedUsage> records, string columns = "*")
    {
        using var folder = new TemporaryDirectory();
        var path = Path.Combine(folder.Path, "segment.parquet");
        using var connection = new DuckDBConnection("DataSource=:memory:");
        connection.Open();
        Run(connection, $"CREATE TABLE records ({Columns})");
        using (var appender = connection.CreateAppender("records"))
        {
            foreach (var record in records) Append(appender.CreateRow(), record.Mark, record.Record);
        }
        Run(connection, $"COPY (SELECT {columns} FROM records) TO '{path}' (FORMAT parquet, COMPRESSION zstd)");
        return File.ReadAllBytes(path);
    }

    private static void Append(IDuckDBAppenderRow row, UsageMark mark, UsageRecord record) => row
        .AppendValue(record.Id.ToString()).AppendValue(record.Tenant).AppendValue(record.At.ToUnixTimeMilliseconds())
        .AppendValue((int)record.Lane).AppendValue((int)record.Class).AppendValue(record.Source?.Name() ?? "")
        .AppendValue(record.Result?.Name() ?? "").AppendValue(record.BytesIn).AppendValue(record.BytesOut)
        .AppendValue(record.Pixels).AppendValue(record.Results).AppendValue(record.Status)
        .AppendValue((long)record.Duration.TotalMicroseconds).AppendValue(record.IsBillable)
        .AppendValue(mark.Recorder).AppendValue(mark.Epoch).AppendValue(mark.Sequence).AppendValue(0L)
        .AppendValue(record.Counts?.Avif).AppendValue(record.Counts?.Animation).EndRow();

    private static void Run(DuckDBConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
