using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Jobs.Cleanup;

namespace Millrace.Edge.Tasks;

/// <summary>Runs the due tasks. The edges of a region divide them among themselves. Thread-safe.</summary>
internal sealed partial class TaskRunner : BackgroundService
{
    public const string LeasePrefix = "task-runners/";

    // A task beyond these limits waits for a later scan.
    private const int RunsPerTenantMax = 256;
    private const int TasksPerRunMax = 1_000;

    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeaseLifetime = TimeSpan.FromSeconds(45);

    private readonly TaskList _list;
    private readonly Dictionary<string, ITaskHandler> _handlers;
    private readonly Func<bool> _isAlone;
    private readonly SweepLease _lease;
    private readonly TimeProvider _time;
    private readonly ILogger<TaskRunner> _log;
    private readonly Channel<bool> _wakeups = Channel.CreateBounded<bool>(1);
    private readonly Lock _lock = new();
    private readonly Dictionary<RunKey, Task> _runs = [];
    private readonly Dictionary<(string Kind, string? Tenant), int> _runCounts = [];
    private volatile Measurement<int>[] _backlog = [];
    private CancellationToken _stopping;

    /// <param name="reader">This edge's name in the feed, or null in open mode.</param>
    public TaskRunner(
        TaskList list, IEnumerable<ITaskHandler> handlers, IObjectStore store, LiveEdges countEdges,
        IMeterFactory meters, TimeProvider time, ILogger<TaskRunner> log, IdentityReader? reader = null)
    {
        (_list, _time, _log) = (list, time, log);
        _handlers = handlers.ToDictionary(handler => handler.Kind);
        _isAlone = () => reader?.Role != IdentityRole.Edge || countEdges() < 2;
        _lease = new(store, SweepLease.CreateId(), LeasePrefix, LeaseLifetime, time);
        meters.Create("Millrace.Edge").CreateObservableGauge(
            "millrace.tasks.due", () => _backlog, "{task}",
            "The region's background tasks that are due or running, by kind. Every edge reports the same tasks.");
    }

    /// <summary>Looks for due tasks now, because one has been added.</summary>
    public void Wake() => _wakeups.Writer.TryWrite(true);

    /// <summary>Runs a stored task now and on this edge, whatever its time.</summary>
    public void Start(DurableTask task) => Start(GetRunKey(task), [task]);

    /// <summary>Starts this edge's share of the due tasks.</summary>
    /// <exception cref="IOException">The object store failed.</exception>
    public async Task ScanAsync(CancellationToken cancellationToken)
    {
        var share = _isAlone() ? null : await _lease.RenewAsync(cancellationToken);
        var now = _time.GetUtcNow();

        // A task of an unknown kind is left to an edge of a later release.
        var due = await _list.ListAsync(cancellationToken).TakeWhile(task => task.DueAt <= now)
            .Where(task => _handlers.ContainsKey(task.Kind)).ToListAsync(cancellationToken);
        _backlog = [.. _handlers.Keys.Select(kind => Measure(kind, due))];
        foreach (var tasks in due.GroupBy(GetRunKey).Where(run => share?.Owns(run.Key.ToString()) != false))
            Start(tasks.Key, [.. tasks.Take(TasksPerRunMax)]);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        lock (_lock) _stopping = stoppingToken;
        var (hasStarted, isFailing) = (false, false);
        while (!stoppingToken.IsCancellationRequested)
        {
            isFailing = !await TryAsync("all", isLogged: !isFailing, async () =>
            {
                if (!hasStarted) await AddTakeoverAsync(stoppingToken);
                hasStarted = true;
                await ScanAsync(stoppingToken);
            });
            await PauseAsync(stoppingToken);
        }
        Task[] runs;
        lock (_lock) runs = [.. _runs.Values];
        await Task.WhenAll(runs);
        await _lease.ReleaseAsync();
    }

    private async Task AddTakeoverAsync(CancellationToken stopping)
    {
        using (DiskReserve.Allow())
            await _list.AddAsync(new(TaskKinds.Takeover, DurableTask.NoTenant, Guid.Empty), stopping);
    }

    private static Measurement<int> Measure(string kind, List<DurableTask> due) =>
        new(due.Count(task => task.Kind == kind), new KeyValuePair<string, object?>("kind", kind));

    private async Task PauseAsync(CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(ScanInterval, _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        Task wakeup = _wakeups.Reader.ReadAsync(linked.Token).AsTask();
        await wakeup.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private RunKey GetRunKey(DurableTask task) =>
        new(task.Kind, task.Tenant, _handlers[task.Kind].CombinesTasks ? null : task.Id);

    private void Start(RunKey key, List<DurableTask> listed)
    {
        lock (_lock)
        {
            if (_stopping.IsCancellationRequested || _runs.ContainsKey(key)) return;
            if (_runCounts.GetValueOrDefault((key.Kind, null)) >= _handlers[key.Kind].RunsMax) return;
            if (_runCounts.GetValueOrDefault((key.Kind, key.Tenant)) >= RunsPerTenantMax) return;
            CountRun(key, 1);

            // The work must not inherit the trace and the log scopes of a request.
            using (ExecutionContext.SuppressFlow()) _runs[key] = Task.Run(() => RunAsync(key, listed));
        }
    }

    private void CountRun(RunKey key, int change)
    {
        foreach (var counter in ((string, string?)[])[(key.Kind, null), (key.Kind, key.Tenant)])
        {
            _runCounts[counter] = _runCounts.GetValueOrDefault(counter) + change;
            if (_runCounts[counter] == 0) _runCounts.Remove(counter);
        }
    }

    private async Task RunAsync(RunKey key, List<DurableTask> listed)
    {
        var hasRun = false;
        await TryAsync(key.Kind, isLogged: true, async () => hasRun = await TryRunAsync(key.Kind, listed));
        lock (_lock)
        {
            _runs.Remove(key);
            CountRun(key, -1);
        }

        // Tasks that are combined continue in short runs, and those that were added meanwhile have been skipped.
        if (hasRun && key.Id is null) Wake();
    }

    // Returns false if the tasks have run in the meantime.
    private async Task<bool> TryRunAsync(string kind, List<DurableTask> listed)
    {
        var found = await Task.WhenAll(listed.Select(task => _list.ReadAsync(task, _stopping)));
        List<DurableTask> stored = [.. found.OfType<DurableTask>()];
        if (stored.Count == 0) return false;

        // A crash can leave a task beside its successor.
        List<DurableTask> latest = [.. stored.OrderByDescending(task => task.DueAt).DistinctBy(task => task.Id)];
        IReadOnlyList<DurableTask> next = [];
        if (!await TryAsync(kind, isLogged: true, async () => next = await _handlers[kind].RunAsync(latest, _stopping)))
            next = latest.ConvertAll(task => task with { DueAt = _time.GetUtcNow() + RetryDelay });
        _stopping.ThrowIfCancellationRequested();

        // Deleting data frees space, so a full disk must not keep a task from advancing.
        using (DiskReserve.Allow()) await _list.ReplaceAsync(stored, next, _stopping);
        return true;
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background work: a later scan retries.")]
    private async Task<bool> TryAsync(string kind, bool isLogged, Func<Task> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception exception)
        {
            var unexpected = exception is ObjectStoreException ? null : exception;
            if (isLogged && !_stopping.IsCancellationRequested) LogFailed(kind, exception.Message, unexpected);
            return false;
        }
    }

    [LoggerMessage(3230, LogLevel.Warning, "Background tasks ({Kind}) failed. The edges will try again. {Reason}")]
    private partial void LogFailed(string kind, string reason, Exception? exception);

    /// <param name="Id">Null if the run has all of the tenant's tasks of its kind.</param>
    private readonly record struct RunKey(string Kind, string Tenant, Guid? Id);
}
