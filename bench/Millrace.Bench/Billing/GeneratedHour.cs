using System.Globalization;
using System.Security.Cryptography;
using DuckDB.NET.Data;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Bench.Billing;

/// <summary>
/// Generates the usage segments of two recorders for the last hour of a month. Each segment has up to 250,000 records
/// in time order, and a tenth of the records are durable jobs.
/// </summary>
internal static class GeneratedHour
{
    public static readonly DateTimeOffset Start = new(2026, 10, 31, 23, 0, 0, TimeSpan.Zero);
    private const int SegmentRecords = 250_000;
    private static readonly string[] Recorders = ["edge-1", "edge-2"];

    public static string Tenant(int number) => $"tenant-{number.ToString("D6", CultureInfo.InvariantCulture)}";

    /// <summary>Writes the segments, their manifests and the epoch checkpoints.</summary>
    /// <returns>The total size of the segments in bytes.</returns>
    public static async Task<long> WriteAsync(
        IObjectStore store, string folder, int records, int tenants, CancellationToken cancellationToken)
    {
        using var connection = new DuckDBConnection("DataSource=:memory:");
        connection.Open();
        var bytes = 0L;
        foreach (var recorder in Recorders)
        {
            var sequence = 1L;
            for (long left = records / Recorders.Length; left > 0; left -= SegmentRecords)
            {
                var count = Math.Min(left, SegmentRecords);
                var segment = CreateSegment(connection, folder, recorder, sequence, count, tenants);
                await StoreAsync(store, recorder, sequence, count, segment, cancellationToken);
                (sequence, bytes) = (sequence + count, bytes + segment.Length);
            }
            var word = new UsageEpoch(
                recorder, Start.ToUnixTimeMilliseconds(), Start, sequence - 1, Start.AddHours(1), HasEnded: true);
            await store.PutAsync(
                UsageKeys.Epoch(recorder, word.Epoch), UsageSerializer.Write(word), PutMode.Replace, cancellationToken);
        }
        return bytes;
    }

    private static byte[] CreateSegment(
        DuckDBConnection connection, string folder, string recorder, long first, long count, int tenants)
    {
        var path = Path.Combine(folder, "segment.parquet");
        var from = Start.ToUnixTimeMilliseconds();
        using var command = connection.CreateCommand();
        command.CommandText = string.Create(CultureInfo.InvariantCulture, $"""
            COPY (
              SELECT CAST(uuid() AS VARCHAR) AS id,
                printf('tenant-%06d', CAST(floor({tenants} * pow(random(), 2)) AS INTEGER)) AS tenant,
                CAST({from} + (i * 3599999) // {count} AS BIGINT) AS at_ms,
                CAST(CASE WHEN i % 10 = 0 THEN 2 WHEN i % 10 = 1 THEN 1 ELSE 0 END AS INTEGER) AS lane,
                CAST(CASE WHEN i % 10 = 1 THEN 1 ELSE 0 END AS INTEGER) AS class, 'jpeg' AS source, 'webp' AS result,
                CAST(100000 + random() * 300000 AS BIGINT) AS bytes_in,
                CAST(5000 + random() * 40000 AS BIGINT) AS bytes_out,
                CAST(1000 + floor(random() * 8) * 500 AS BIGINT) * 3000 AS pixels, CAST(1 AS INTEGER) AS results,
                CAST(200 AS INTEGER) AS status, CAST(15 + random() * 40 AS BIGINT) * 1000 AS duration_us,
                true AS billable,
                '{recorder}' AS recorder, CAST({Start.ToUnixTimeMilliseconds()} AS BIGINT) AS epoch,
                CAST({first} + i AS BIGINT) AS sequence, CAST(0 AS BIGINT) AS shift_ms
              FROM range({count}) AS numbers(i)
            ) TO '{path}' (FORMAT parquet, COMPRESSION zstd)
            """);
        command.ExecuteNonQuery();
        return File.ReadAllBytes(path);
    }

    private static async Task StoreAsync(
        IObjectStore store, string recorder, long first, long count, byte[] bytes,
        CancellationToken cancellationToken)
    {
        var key = UsageKeys.Segment("bench", Start, recorder, Start.ToUnixTimeMilliseconds(), first, first + count - 1);
        await store.PutAsync(key, bytes, PutMode.Create, cancellationToken);
        var manifest = new UsageManifest
        {
            Recorder = recorder,
            Epoch = Start.ToUnixTimeMilliseconds(),
            First = first,
            Last = first + count - 1,
            Records = count,
            Bytes = bytes.Length,
            Hash = Convert.ToHexStringLower(SHA256.HashData(bytes)),
            EarliestAt = Start,
            LatestAt = Start.AddHours(1).AddMilliseconds(-1),
            Schema = UsageColumns.Version,
        };
        await store.PutAsync(
            UsageKeys.Manifest(key), UsageSerializer.Write(manifest), PutMode.Create, cancellationToken);
    }
}
