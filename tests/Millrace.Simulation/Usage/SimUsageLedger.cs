using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// The simulated usage ledger. It is eventually consistent: writing a row is idempotent, the most advanced checkpoint
/// of an epoch wins, and reads can be stale.
/// </summary>
internal sealed class SimUsageRows
{
    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(40);

    private readonly Dictionary<RowKey, UsageSum> _rows = [];
    private readonly Dictionary<Guid, UsageRecord> _jobs = [];
    private readonly Dictionary<(string, long), List<(TimeSpan At, UsageEpoch Word)>> _checkpoints = [];
    private readonly FaultModel _faults;
    private readonly PlantedBug _bug;

    public SimUsageRows(Timeline line, FaultModel faults, InvariantChecker checker, PlantedBug bug)
    {
        (_faults, _bug) = (faults, bug);
        Process = new SimProcess(line, "ledger",
            TimeSpan.Zero)
        { OnUnexpectedException = fault => checker.ReportException("ledger", fault) };
    }

    public SimProcess Process { get; }

    /// <summary>Whether the ledger is unavailable.</summary>
    public bool IsDown { get; set; }

    /// <summary>The number of rows that one call writes.</summary>
    public int RowsPerCall { get; init; } = 2;

    /// <summary>The sums that a reader eventually sees, including jobs.</summary>
    public IEnumerable<UsageSum> Sums => _rows.Values.Concat(_jobs.Values.Select(ToSum));

    public void Put(RowKey key, UsageSum sum)
    {
        var isAdded = _bug == PlantedBug.LedgerAddsUp && _rows.ContainsKey(key);
        _rows[key] = isAdded ? UsagePeriods.Add(_rows[key], sum) : sum;
    }

    public void Put(UsageRecord job) => _jobs[job.Id] = job;

    public void Put(UsageEpoch word)
    {
        var key = (word.Recorder, word.Epoch);
        if (!_checkpoints.TryGetValue(key, out var words)) _checkpoints[key] = words = [];
        if (words.Count == 0 || word.IsAheadOf(words[^1].Word)) words.Add((Process.Line.Now, word));
    }

    /// <summary>Returns the epoch checkpoints, possibly stale.</summary>
    public IReadOnlyList<UsageEpoch> GetCheckpoints()
    {
        var lag = _faults.IsStopped ? TimeSpan.Zero : Process.Line.Between(0, LagMax.TotalMilliseconds);
        return
        [
            .. _checkpoints.Values.Select(words => words.LastOrDefault(word => word.At <= Process.Line.Now - lag).Word)
                .OfType<UsageEpoch>(),
        ];
    }

    private static UsageSum ToSum(UsageRecord job) => new()
    {
        Tenant = job.Tenant,
        Minute = UsagePeriods.Floor(job.At, UsageGranularity.Minute.Length()),
        Lane = job.Lane,
        Class = job.Class,
        Answers = 1,
        Billable = job.Results,
        BytesIn = job.BytesIn,
        BytesOut = job.BytesOut,
        Pixels = job.Pixels,
    };
}

/// <summary>The primary key of a row of sums.</summary>
internal readonly record struct RowKey(
    string Tenant, DateTimeOffset Minute, Lane Lane, UsageClass Class, string Recorder, long Epoch, long First);

/// <summary>
/// One process's client for the usage ledger. A batch is written in chunks, so a failed write can be partial.
/// </summary>
internal sealed class SimUsageLedger(SimUsageRows rows, SimNetwork network, SimProcess process) : IUsageLedger
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    public async Task PutAsync(UsageBatch batch, CancellationToken cancellationToken)
    {
        process.Log($"batch {batch.First}-{batch.Last} of {batch.Epoch}");
        foreach (var sums in batch.Sums.Chunk(rows.RowsPerCall))
        {
            await CallAsync("put rows", () =>
            {
                foreach (var sum in sums) rows.Put(CreateKey(batch, sum), sum);
                return true;
            }, cancellationToken);
        }
        foreach (var jobs in batch.Jobs.Chunk(rows.RowsPerCall))
        {
            await CallAsync("put jobs", () =>
            {
                foreach (var job in jobs) rows.Put(job);
                return true;
            }, cancellationToken);
        }
    }

    public IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Simulated processes do not read sums.");

    public Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken) => CallAsync(
        "put checkpoint", () =>
        {
            rows.Put(epoch);
            return true;
        }, cancellationToken);

    public async IAsyncEnumerable<UsageEpoch> ListEpochsAsync(
        DateTimeOffset endedAfter,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var word in await CallAsync("list epochs", rows.GetCheckpoints, cancellationToken)) yield return word;
    }

    private static RowKey CreateKey(UsageBatch batch, UsageSum sum) =>
        new(sum.Tenant, sum.Minute, sum.Lane, sum.Class, batch.Recorder, batch.Epoch, batch.First);

    private async Task<T> CallAsync<T>(string step, Func<T> serve, CancellationToken cancellationToken)
    {
        try
        {
            return await network.CallAsync(process, rows.Process, step, ServeAsync, CallTimeout, cancellationToken);
        }
        catch (IOException exception)
        {
            throw new UsageLedgerException(exception.Message, exception);
        }

        Task<T> ServeAsync() => rows.IsDown ? throw new IOException("The ledger is down.") : Task.FromResult(serve());
    }
}
