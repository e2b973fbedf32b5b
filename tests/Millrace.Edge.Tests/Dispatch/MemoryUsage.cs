using System.Runtime.CompilerServices;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Edge.Tests.Dispatch;

/// <summary>A read-only usage ledger with totals and failures that the test configures.</summary>
internal sealed class MemoryUsage : IUsageLedger, IUsageRows
{
    private readonly List<UsageSum> _sums = [];
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _reads;

    public List<UsageEpoch> Epochs { get; } = [];

    /// <summary>The number of totals that a read returns before it fails, or null if reads succeed.</summary>
    public int? FailsAfter { get; set; }

    /// <summary>Whether reads block until they are canceled.</summary>
    public bool Hangs { get; set; }

    /// <summary>The number of times that the epochs were listed.</summary>
    public int EpochReads { get; private set; }

    /// <summary>The number of reads that have started.</summary>
    public int Reads => Volatile.Read(ref _reads);

    /// <summary>The end of the time range of the most recent read.</summary>
    public DateTimeOffset ReadUntil { get; private set; }

    /// <summary>Completes when the first read starts.</summary>
    public Task Begun => _begun.Task;

    public void Add(
        string tenant, DateTimeOffset minute, long answers, Lane lane = Lane.Interactive,
        UsageClass kind = UsageClass.Standard) => _sums.Add(new UsageSum
        {
            Tenant = tenant,
            Minute = minute,
            Lane = lane,
            Class = kind,
            Answers = answers,
            Billable = answers,
            BytesIn = answers * 1000,
            BytesOut = answers * 10,
            Pixels = answers * 1_000_000,
        });

    public Task PutAsync(UsageBatch batch, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public async IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _reads);
        _begun.TrySetResult();
        ReadUntil = until;
        if (Hangs) await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        var told = 0;
        foreach (var sum in _sums.Where(sum => sum.Tenant == tenant).OrderBy(sum => sum.Minute))
        {
            if (sum.Minute < from || sum.Minute >= until) continue;
            if (told++ == FailsAfter) throw new UsageLedgerException("Injected fault.");
            yield return sum;
        }
        if (told <= FailsAfter) throw new UsageLedgerException("Injected fault.");
    }

    public async IAsyncEnumerable<UsageRow> ReadRowsAsync(
        string? tenant, DateTimeOffset from, DateTimeOffset until,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        foreach (var (i, sum) in _sums.Index())
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (sum.Minute >= from && sum.Minute < until && (tenant ?? sum.Tenant) == sum.Tenant)
                yield return new UsageRow($"{i:x32}", sum);
        }
    }

    public async IAsyncEnumerable<UsageEpoch> ListEpochsAsync(
        DateTimeOffset endedAfter, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        EpochReads++;
        foreach (var epoch in Epochs)
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return epoch;
        }
    }
}
