using Millrace.Drills.Checkers;
using Millrace.Harness.Running;

namespace Millrace.Drills.Demo;

/// <summary>Starts the region, and runs the steps in order while the view shows them.</summary>
internal sealed class DemoRun(RegionOptions options, LiveView view, TimeProvider time)
{
    private const double CalmSeconds = 4;

    private const string Production =
        "Here, the object store is a directory, management is one process on SQLite, and there is no usage ledger. "
        + "Production uses S3, several replicas on PostgreSQL, and DynamoDB.";

    private DemoLoad? _load;
    private bool _isAborted;

    /// <summary>Returns whether an exception reports a failed process or request, rather than a bug.</summary>
    public static bool IsFailure(Exception exception) =>
        DrillSession.IsEnvironmentFailure(exception) || exception.InnerException is TimeoutException;

    /// <param name="lines">Receives the history.</param>
    public async Task<DemoReport> RunAsync(TextWriter lines, CancellationToken cancellationToken)
    {
        var steps = DemoSteps.All;
        view.Begin(1, steps.Count, steps[0]);
        view.Note("global", "management (tenants, keys and plans) and billing");
        view.Note("regional", "3 edges (HTTP), 3 RabbitMQ nodes (the queue), 2 workers (images) and a webhook sender");
        view.Note("stores", Production);
        var load = _load = await DemoLoad.StartAsync(options, lines, view.Say, time, cancellationToken);
        view.Say(load.Description);
        view.Watch(load);
        var results = new List<StepResult>();
        foreach (var step in steps.TakeWhile(_ => !_isAborted))
        {
            if (results.Count > 0) view.Begin(results.Count + 1, steps.Count, step);
            results.Add(await RunStepAsync(step, load, cancellationToken));
            view.End(results[^1]);
        }
        await load.StopAsync();
        return new DemoReport(results, load.GetTimeline(), !_isAborted) { Notes = [load.Description, Production] };
    }

    /// <summary>Restarts the processes that the last step stopped.</summary>
    public async Task<RunningRegion> ResumeAsync(CancellationToken cancellationToken)
    {
        var region = _load!.Region;
        var stopped = region.Roles.Where(role => !role.IsRunning).ToList();
        await Task.WhenAll(stopped.Select(role => region.RestartAsync(role, cancellationToken)));
        return region;
    }

    private async Task<StepResult> RunStepAsync(DemoStep step, DemoLoad load, CancellationToken cancellationToken)
    {
        var history = load.Context.History;
        var (fromNs, cpu) = (history.NowNs, CpuTime.Read());
        await load.Context.WaitAsync(CalmSeconds, cancellationToken);
        var calmUntilNs = history.NowNs;
        IReadOnlyList<CheckResult> checks;
        try
        {
            checks = await step.RunAsync(load, cancellationToken);
        }
        catch (Exception exception) when (IsFailure(exception) && !cancellationToken.IsCancellationRequested)
        {
            _isAborted = true;
            checks = [CheckResult.Expect("aborted", false, $"the step was aborted: {exception.Message}")];
        }
        var facts = new HistoryIndex([.. history.Entries.Where(entry => entry.TNs >= fromNs)]);
        var before = SaturationChecker.Check(facts, load.Measured, calmUntilNs);
        checks = DemoChecks.Qualify(checks, [before, CpuTime.Read().Check(cpu)]);
        return new StepResult(step, Timeline.Seconds(fromNs), Timeline.Seconds(history.NowNs), checks);
    }
}
