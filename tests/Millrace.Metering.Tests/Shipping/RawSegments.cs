using System.Security.Cryptography;
using DuckDB.NET.Data;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Testing;

namespace Millrace.Metering.Tests.Shipping;

/// <summary>Reads usage data from an object store. Segments are queried with DuckDB, as in billing.</summary>
internal static class RawSegments
{
    /// <summary>Returns all manifests, after verifying each one against its segment.</summary>
    public static List<UsageManifest> Manifests(MemoryObjectStore store)
    {
        var manifests = new List<UsageManifest>();
        foreach (var key in store.Keys.Where(key => key.EndsWith(".parquet", StringComparison.Ordinal)))
        {
            var segment = store.Bytes(ObjectKey.Parse(key))!;
            var parsed = UsageSerializer.ReadManifest(
                store.Bytes(UsageKeys.Manifest(ObjectKey.Parse(key))));
            Assert.True(parsed.IsSuccess, parsed.Error);
            var manifest = parsed.Value;
            Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(segment)), manifest.Hash);
            Assert.Equal(segment.Length, manifest.Bytes);
            manifests.Add(manifest);
        }
        return manifests;
    }

    /// <summary>
    /// Returns the latest checkpoint of each epoch, including final checkpoints, which are stored as separate objects.
    /// </summary>
    public static List<UsageEpoch> Epochs(MemoryObjectStore store) =>
    [
        .. store.Keys.Where(key => key.StartsWith(UsageKeys.Epochs, StringComparison.Ordinal))
            .Select(key => UsageSerializer.ReadEpoch(store.Bytes(ObjectKey.Parse(key))).Value!)
            .GroupBy(word => (word.Recorder, word.Epoch))
            .Select(words => words.Aggregate((one, other) => other.IsAheadOf(one) ? other : one))
            .OrderBy(word => word.Epoch),
    ];

    /// <summary>Runs a query over all segments, which are exposed as the view <c>usage</c>.</summary>
    public static List<object[]> Query(MemoryObjectStore store, string sql)
    {
        using var folder = new TemporaryDirectory();
        foreach (var key in store.Keys.Where(key => key.EndsWith(".parquet", StringComparison.Ordinal)))
        {
            var path = Path.Combine(folder.Path, key);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllBytes(path, store.Bytes(ObjectKey.Parse(key))!);
        }
        using var connection = new DuckDBConnection("DataSource=:memory:");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText =
            $"CREATE VIEW usage AS SELECT * FROM read_parquet('{folder.Path}/**/*.parquet', "
            + $"hive_partitioning = true); {sql}";
        using var reader = command.ExecuteReader();
        var rows = new List<object[]>();
        do
        {
            while (reader.Read())
            {
                var row = new object[reader.FieldCount];
                reader.GetValues(row);
                rows.Add(row);
            }
        }
        while (reader.NextResult());
        return rows;
    }
}
