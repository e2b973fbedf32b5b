using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Metering;
using Millrace.Metering.Shipping;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// A simulated machine that records usage on its disk. The journal is an in-memory list. The shipping loops, progress
/// tracking, sums, segments and manifests are product code.
/// </summary>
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

    private readonly List<SimEpoch> _disk = [];
    private readonly string _name = $"edge-{number}";
    private int _starts;
    private SimProcess? _process;
    private bool _isRegistered;

    /// <summary>Kills the running process, if there is one.</summary>
    public void Kill() => _process?.Kill("killed");

    /// <summary>Starts a new process with the existing disk contents.</summary>
    public void Start()
    {
        if (region.IsLost) return;
        var process = region.NewProcess($"{_name}.{++_starts}");
        process.Died += () =>
        {
            _process = null;
            region.Line.After(region.Downtime(), null, Start);
        };
        SynchronizationContext.SetSynchronizationContext(process.Context);
        (_process, _isRegistered) = (process, false);
        if (region.Line.Hits(0.2)) PartitionFromStores(process);
        var earlier = _disk.Where(epoch => !epoch.IsGone).ToList();
        var epoch = Begin(process.Time.GetUtcNow());
        Ship(process, earlier, epoch);
    }

    /// <summary>Records the usage of one request, if the process is running and its epoch is registered.</summary>
    /// <param name="isJob">Whether the record is for a durable job, whose outcome can be hours old.</param>
    public void Record(bool isJob)
    {
        var isTaken = _isRegistered || region.Bug == PlantedBug.RecordedUnannounced;
        if (_process is not { IsAlive: true } process || !isTaken) return;
        var now = process.Time.GetUtcNow();
        var age = isJob ? region.Line.Between(0, TimeSpan.FromHours(2).TotalMilliseconds) : TimeSpan.Zero;
        var record = _disk[^1].Append(new UsageRecord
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

    private SimEpoch Begin(DateTimeOffset now)
    {
        var latest = _disk.Count == 0 ? 0 : _disk[^1].Name.Epoch;
        _disk.Add(new SimEpoch(new(_name, Math.Max(now.ToUnixTimeMilliseconds(), latest + 1), now)));
        return _disk[^1];
    }

    // Lets a process run for a long time before any store knows its epoch.
    private void PartitionFromStores(SimProcess process)
    {
        var time = region.Line.Between(60_000, 7_200_000);
        process.Log($"is partitioned from both stores for {time}");
        region.Faults.Partition(process.Name, region.Bucket.Process.Name, time);
        region.Faults.Partition(process.Name, region.Ledger.Process.Name, time);
    }

    private void Ship(SimProcess process, List<SimEpoch> earlier, SimEpoch current)
    {
        // An operator can change the batch size between restarts.
        var options = DefaultOptions with { Region = region.Name, BatchRecordsMax = region.Line.Chance.Next(2, 8) };
        var metrics = new MeteringMetrics(region);
        IDelivery[] deliveries =
        [
            new LedgerDelivery(new SimUsageLedger(region.Ledger, region.Network, process), options),
            new RawDelivery(
                new SimStore(region.Bucket, region.Network, process), options, process.Time, metrics,
                new SimLog<RawDelivery>(process),
                (segment, _, _) => Task.FromResult(SimSegmentSerializer.Write(segment))),
        ];
        List<SimEpoch> epochs = [.. earlier, current];
        var (views, loops) = (new List<IReadOnlyList<EpochJournal>>(), new List<ShippingLoop>());
        foreach (var delivery in deliveries)
        {
            List<EpochJournal> journals = [.. epochs.Select(epoch => new EpochJournal(
                CreateEpochStorage(process, epoch, delivery.Store, isCurrent: epoch == current)))];
            views.Add(journals);
            loops.Add(new ShippingLoop(
                delivery, journals[..^1], journals[^1], () => RemoveShipped(process, epochs, views), options,
                new Jitter(new Random(region.Line.Chance.Next())), process.Time, metrics,
                new SimLog<ShippingLoop>(process)));
        }
        foreach (var loop in loops) process.Watch(loop.RunAsync(CancellationToken.None));
    }

    private EpochStorage CreateEpochStorage(SimProcess process, SimEpoch epoch, string store, bool isCurrent) => new()
    {
        Name = epoch.Name,
        InitialProgress = epoch.GetProgress(store),
        Last = () => epoch.Last,
        IsClosed = () => !isCurrent,
        GetFlushedProgress = isCurrent ? () => epoch.GetFlushedProgress(process.Time.GetUtcNow()) : null,
        MarkRegistered = () => _isRegistered |= isCurrent && process == _process,
        Read = epoch.Read,
        Write = progress => region.Effect(process, $"saves {store} {progress}", () => Write(epoch, store, progress)),
    };

    private void Write(SimEpoch epoch, string store, ShipProgress progress)
    {
        if (region.Bug == PlantedBug.RemovedUnconfirmed && progress.Cut is { } cut) epoch.RemoveThrough(cut.First);
        epoch.Write(store, region.Bug == PlantedBug.CutNotWritten ? progress with { Cut = null } : progress);
    }

    private void RemoveShipped(SimProcess process, List<SimEpoch> epochs, List<IReadOnlyList<EpochJournal>> views)
    {
        foreach (var (index, epoch) in epochs.Index().Where(each => !each.Item.IsGone))
        {
            var needless = ShipProgress.GetDeletableThrough(views.ConvertAll(view => view[index].Progress));
            if (needless is { } through) epoch.RemoveThrough(through);
            else region.Effect(process, $"removes epoch {epoch.Name.Epoch}", epoch.Remove);
        }
    }
}
