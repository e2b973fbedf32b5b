using System.Runtime.CompilerServices;
using Millrace.Billing;
using Millrace.Billing.Plans;
using Millrace.Billing.Regions;
using Millrace.Billing.Sealing;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// A simulated machine that runs the product's sealer periodically. Several sealers can run concurrently.
/// </summary>
internal sealed class SealerHost(UsageRegion region, int number)
{
    /// <summary>The billing options, within the range that an operator can configure.</summary>
    public static readonly BillingOptions Options = new() { Interval = TimeSpan.FromMinutes(25), StoreParallelism = 4 };

    private int _starts;
    private SimProcess? _process;

    /// <summary>Kills the running process, if there is one.</summary>
    public void Kill() => _process?.Kill("killed");

    /// <summary>Starts a new process.</summary>
    public void Start()
    {
        var process = region.NewProcess($"bill-{number}.{++_starts}");
        process.Died += () => region.Line.After(region.Downtime(), null, Start);
        _process = process;
        SynchronizationContext.SetSynchronizationContext(process.Context);
        process.Watch(RunAsync(process));
    }

    private async Task RunAsync(SimProcess process)
    {
        IObjectStore store = new SimStore(region.Bucket, region.Network, process);
        if (region.Bug == PlantedBug.SealedUnwaited) store = new FalseProgressStore(store, process.Time);
        var survey = new RegionSurvey(store, new SimRegionRecords(region.World, process), process.Time);
        using var sealer = new Sealer(
            store, new SimUsageLedger(region.Ledger, region.Network, process), new NoPlans(), Options, process.Time,
            new SimSums(survey.Store, region.Bug), survey);
        while (process.IsAlive)
        {
            await TryAsync(process, sealer);
            await Task.Delay(Options.Interval, process.Time);
        }
    }

    // Acts as the operator. Billing rejects the declaration if another process has already stored it.
    private async Task DeclareLossAsync(SimProcess process, Sealer sealer)
    {
        if (region.World.Abandoned is not { } lost) return;
        var (declared, _) = await new RegionLossDeclarer(sealer, sealer.Regions!, process.Time).RunAsync(
            lost.Name, "destroyed", "operator", CancellationToken.None);
        if (declared is not null) process.Log($"declared region {lost.Name} lost");
    }

    private async Task TryAsync(SimProcess process, Sealer sealer)
    {
        try
        {
            await DeclareLossAsync(process, sealer);
            var report = await sealer.RunAsync(null, CancellationToken.None);
            foreach (var seal in report.Seals)
                process.Log($"sealed hour {seal.Hour.Hour} as entry {seal.Number} with {seal.Answers} responses");
            foreach (var (hour, blockers) in report.OpenHours) process.Log($"hour {hour.Hour} is open: {blockers[0]}");
        }
        catch (Exception exception) when (exception is IOException or UsageLedgerException)
        {
            process.Log($"could not seal: {exception.Message}");
        }
    }

    private sealed class NoPlans : IPlanHistory
    {
        public async IAsyncEnumerable<PlanPeriod> ReadAsync(
            DateTimeOffset from, DateTimeOffset until, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await Task.CompletedTask;
            yield break;
        }
    }

    /// <summary>Planted bug: reports that every epoch has delivered all records up to the current time.</summary>
    private sealed class FalseProgressStore(IObjectStore inner, TimeProvider time) : IObjectStore
    {
        public Task<PutOutcome> PutAsync(
            ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken) =>
            inner.PutAsync(key, content, length, mode, cancellationToken);

        public async Task<StoredObject?> GetAsync(
            ObjectKey key, ByteRange? range, CancellationToken cancellationToken)
        {
            var stored = await inner.GetAsync(key, range, cancellationToken);
            if (stored is null || !key.ToString().StartsWith(UsageKeys.Epochs, StringComparison.Ordinal)) return stored;
            var bytes = new byte[stored.Head.Length];
            await stored.Content.ReadExactlyAsync(bytes, cancellationToken);
            var hasty = UsageSerializer.Write(
                UsageSerializer.ReadEpoch(bytes).Value! with { Reaches = time.GetUtcNow() });
            return new StoredObject(
                new(key, hasty.Length, stored.Head.ModifiedAt), new MemoryStream([.. hasty]));
        }

        public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) =>
            inner.HeadAsync(key, cancellationToken);

        public IAsyncEnumerable<ObjectHead> ListAsync(
            string prefix, ObjectKey? after, CancellationToken cancellationToken) =>
            inner.ListAsync(prefix, after, cancellationToken);

        public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) =>
            inner.DeleteAsync(key, cancellationToken);
    }
}
