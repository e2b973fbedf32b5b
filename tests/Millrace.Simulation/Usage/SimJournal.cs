using System.Diagnostics.Metrics;
using Millrace.Core.Retries;
using Millrace.Core.Usage;
using Millrace.Metering;
using Millrace.Metering.Shipping;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// The usage journal on one machine's disk, as an in-memory list. The shipping loops, progress tracking, sums, segments
/// and manifests are product code.
/// </summary>
internal sealed class SimJournal(
    string name, SimBucket bucket, SimUsageRows ledger, SimNetwork network, IMeterFactory meters, PlantedBug bug)
    : IUsageRecorder
{
    private readonly List<SimEpoch> _disk = [];
    private SimProcess? _process;
    private bool _isRegistered;

    public string? RejectionReason =>
        _isRegistered || bug == PlantedBug.RecordedUnannounced ? null : "The epoch is not registered yet.";

    /// <summary>Begins the epoch of a new process, and ships all epochs on the disk.</summary>
    public void Start(SimProcess process, MeteringOptions options)
    {
        (_process, _isRegistered) = (process, false);
        var (now, latest) = (process.Time.GetUtcNow(), _disk.Count == 0 ? 0 : _disk[^1].Name.Epoch);
        _disk.Add(new SimEpoch(new(name, Math.Max(now.ToUnixTimeMilliseconds(), latest + 1), now)));
        Ship(process, _disk.FindAll(epoch => !epoch.IsGone), options);
    }

    public bool Record(UsageRecord record)
    {
        if (RejectionReason is not null) return false;
        Append(record);
        return true;
    }

    /// <inheritdoc cref="SimEpoch.Append"/>
    public MarkedUsage Append(UsageRecord record) => _disk[^1].Append(record);

    private void Ship(SimProcess process, List<SimEpoch> epochs, MeteringOptions options)
    {
        var metrics = new MeteringMetrics(meters);
        IDelivery[] deliveries =
        [
            new LedgerDelivery(new SimUsageLedger(ledger, network, process), options),
            new RawDelivery(
                new SimStore(bucket, network, process), options, process.Time, metrics,
                new SimLog<RawDelivery>(process), epoch => new SimSegmentSerializer(epoch)),
        ];
        var (views, loops) = (new List<IReadOnlyList<EpochJournal>>(), new List<ShippingLoop>());
        foreach (var delivery in deliveries)
        {
            List<EpochJournal> journals = [.. epochs.Select(epoch => new EpochJournal(
                CreateEpochStorage(process, epoch, delivery.Store, isCurrent: epoch == epochs[^1])))];
            views.Add(journals);
            loops.Add(new ShippingLoop(
                delivery, journals[..^1], journals[^1], () => RemoveShipped(process, epochs, views), options,
                new Jitter(new Random(process.Line.Chance.Next())), process.Time, metrics,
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
        Write = progress => Effect(process, $"saves {store} {progress}", () => Write(epoch, store, progress)),
    };

    private void Write(SimEpoch epoch, string store, ShipProgress progress)
    {
        if (bug == PlantedBug.RemovedUnconfirmed && progress.Cut is { } cut) epoch.RemoveThrough(cut.First);
        epoch.Write(store, bug == PlantedBug.CutNotWritten ? progress with { Cut = null } : progress);
    }

    private void RemoveShipped(SimProcess process, List<SimEpoch> epochs, List<IReadOnlyList<EpochJournal>> views)
    {
        foreach (var (index, epoch) in epochs.Index().Where(each => !each.Item.IsGone))
        {
            var needless = ShipProgress.GetDeletableThrough(views.ConvertAll(view => view[index].Progress));
            if (needless is { } through) epoch.RemoveThrough(through);
            else Effect(process, $"removes epoch {epoch.Name.Epoch}", epoch.Remove);
        }
    }

    /// <summary>Runs a disk write. The process may crash before or after the write.</summary>
    private void Effect(SimProcess process, string what, Action act)
    {
        if (network.Faults.Crashes(process, $"before {what}")) throw new SimCrashException();
        process.Log($"{what}");
        act();
        if (network.Faults.Crashes(process, $"after {what}")) throw new SimCrashException();
    }
}
