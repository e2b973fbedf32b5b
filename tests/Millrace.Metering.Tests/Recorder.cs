using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Testing;

namespace Millrace.Metering.Tests;

/// <summary>A metering pipeline with a fake clock, for use with in-memory stores.</summary>
internal sealed class Recorder : IDisposable
{
    public const string Name = "edge-1";
    public static readonly DateTimeOffset Noon = new(2026, 11, 25, 12, 0, 0, TimeSpan.Zero);
    private static int Ids;

    public Recorder(
        string folder, IUsageLedger? ledger, IObjectStore? store, TimeProvider? time = null,
        Func<MeteringOptions, MeteringOptions>? set = null, LogLines? log = null)
    {
        Time = time ?? new FakeTimeProvider(Noon);
        var options = new MeteringOptions { Folder = folder, Recorder = Name, FileBytes = 16 * 1024 };
        Pipeline = new MeteringPipeline(
            Options.Create((set ?? (same => same))(options)), ledger, store, new MeteringMetrics(new NoMeters()),
            new Random(1), Time, log is null ? NullLoggerFactory.Instance : new LoggerFactory([log]));
    }

    public TimeProvider Time { get; }

    public MeteringPipeline Pipeline { get; }

    /// <summary>Creates a unique usage record.</summary>
    public static UsageRecord CreateRecord(string tenant, DateTimeOffset at, Lane lane = Lane.Interactive)
    {
        var number = Interlocked.Increment(ref Ids);
        return new UsageRecord
        {
            Id = Guid.CreateVersion7(at),
            Tenant = tenant,
            At = at,
            Lane = lane,
            Class = (UsageClass)(number % 3),
            Source = ImageFormat.Jpeg,
            Result = number % 5 == 0 ? null : ImageFormat.Webp,
            BytesIn = 200_000 + (number * 7919 % 100_000),
            BytesOut = number % 5 == 0 ? 0 : 9_000 + (number * 31 % 5_000),
            Pixels = 4_000 * 3_000,
            Results = number % 5 == 0 ? 0 : 1,
            Status = number % 5 == 0 ? 422 : 200,
            Duration = TimeSpan.FromMicroseconds(20_000 + (number * 104_729 % 9_000)),
            IsBillable = number % 5 != 0,
        };
    }

    /// <summary>Writes records for three tenants at the clock's current time.</summary>
    public List<UsageRecord> Record(int count)
    {
        var records = Enumerable.Range(0, count)
            .Select(number => CreateRecord($"tenant-{number % 3}", Time.GetUtcNow())).ToList();
        foreach (var record in records) Assert.True(Pipeline.Journal.Record(record));
        return records;
    }

    /// <summary>Runs each shipping loop once, in sequence.</summary>
    public async Task ShipAsync()
    {
        foreach (var loop in Pipeline.Loops) await loop.TryRunOnceAsync(Cancel);
    }

    public void Dispose() => Pipeline.Dispose();
}
