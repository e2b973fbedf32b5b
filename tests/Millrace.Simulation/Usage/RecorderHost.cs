using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Metering;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>A simulated machine that records usage on its disk.</summary>
internal sealed class RecorderHost(UsageRegion region, int number)
{
    private static readonly MeteringOptions DefaultOptions = new()
    {
        BatchInterval = TimeSpan.FromMinutes(10),
        SegmentInterval = TimeSpan.FromMinutes(20),
        SegmentRecordsMax = 6,
        Look = TimeSpan.FromMinutes(10),
        StoreTimeout = TimeSpan.FromSeconds(5),
        LastBackoff = TimeSpan.FromMinutes(10),
        FirstBackoff = TimeSpan.FromSeconds(30),
    };

    private readonly SimJournal _journal =
        new($"edge-{number}", region.Bucket, region.Ledger, region.Network, region, region.Bug);

    private int _starts;
    private SimProcess? _process;

    /// <summary>Kills the running process, if there is one.</summary>
    public void Kill() => _process?.Kill("killed");

    /// <summary>Starts a new process with the existing disk contents.</summary>
    public void Start()
    {
        if (region.IsLost) return;
        var process = region.NewProcess($"edge-{number}.{++_starts}");
        process.Died += () =>
        {
            _process = null;
            region.Line.After(region.Downtime(), null, Start);
        };
        SynchronizationContext.SetSynchronizationContext(process.Context);
        _process = process;
        if (region.Line.Hits(0.2)) PartitionFromStores(process);

        // An operator can change the batch size between restarts.
        _journal.Start(
            process, DefaultOptions with { Region = region.Name, BatchRecordsMax = region.Line.Chance.Next(2, 8) });
    }

    /// <summary>Records the usage of one request, if the process is running and its epoch is registered.</summary>
    /// <param name="isJob">Whether the record is for a durable job, whose outcome can be hours old.</param>
    public void Record(bool isJob)
    {
        if (_process is not { IsAlive: true } process || _journal.RejectionReason is not null) return;
        var now = process.Time.GetUtcNow();
        var age = isJob ? region.Line.Between(0, TimeSpan.FromHours(2).TotalMilliseconds) : TimeSpan.Zero;
        var record = _journal.Append(new UsageRecord
        {
            Id = process.NewId(),
            Tenant = region.Line.Hits(0.5) ? "acme" : "globex",
            At = DateTimeOffset.FromUnixTimeMilliseconds((now - age).ToUnixTimeMilliseconds()),
            Lane = isJob ? Lane.Bulk : Lane.Interactive,
            Class = UsageClass.Standard,
            Result = ImageFormat.Webp,
            BytesIn = region.Line.Chance.Next(1, 1000),
            BytesOut = region.Line.Chance.Next(1, 1000),
            Pixels = region.Line.Chance.Next(1, 1000),
            Results = 1,
            Status = 200,
            Duration = TimeSpan.FromMilliseconds(5),
            IsBillable = true,
        });
        process.Log($"records {record.Mark.Sequence} in epoch {record.Mark.Epoch} at {record.Record.At.TimeOfDay}");
        region.World.Seals.Recorded(record, region.World.GetNamePrefix(region));
    }

    // Lets a process run for a long time before any store knows its epoch.
    private void PartitionFromStores(SimProcess process)
    {
        var time = region.Line.Between(60_000, 7_200_000);
        process.Log($"is partitioned from both stores for {time}");
        region.Faults.Partition(process.Name, region.Bucket.Process.Name, time);
        region.Faults.Partition(process.Name, region.Ledger.Process.Name, time);
    }
}
