using Millrace.Client;

namespace Millrace.Drills.PowerCut;

/// <summary>Runs all loads at the same time, and cuts the power at a seeded moment of one of them.</summary>
internal sealed class PowerCutRound(PowerCutMachine machine, IReadOnlyList<IPowerCutLoad> loads, TimeProvider time)
{
    private static readonly TimeSpan TriggerTimeout = TimeSpan.FromMinutes(10);

    private readonly int[] _steps = new int[loads.Count];
    private readonly TaskCompletionSource<TimeSpan> _trigger = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isCut;

    /// <summary>The number of acknowledged operations of each load.</summary>
    public string Summary => string.Join(", ", loads.Zip(_steps, (load, steps) => $"{load.Name} {steps}"));

    /// <summary>Returns whether an exception means that the server or a command has failed.</summary>
    public static bool IsFailure(Exception exception) => exception
        is InvalidOperationException or MillraceException or HttpRequestException or IOException or TimeoutException;

    /// <summary>Returns when the power is off and the loads have stopped.</summary>
    /// <param name="target">The load whose acknowledgment starts the delay, once every load has had one.</param>
    /// <param name="share">The delay, as a share of the time that the acknowledged operation took.</param>
    public async Task RunAsync(IPowerCutLoad target, double share, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> running = [.. loads.Select((load, index) => RepeatAsync(index, load == target, stop.Token))];
        try
        {
            // A load ends before the cut only if it fails.
            await await Task.WhenAny([_trigger.Task, .. running]).WaitAsync(TriggerTimeout, time, cancellationToken);
            await Task.Delay(await _trigger.Task * share, time, cancellationToken);
            _isCut = true;
            machine.CutPower();
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        foreach (var load in running) await load;
    }

    private async Task RepeatAsync(int index, bool isTarget, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var start = time.GetTimestamp();
                await loads[index].StepAsync(cancellationToken);
                _steps[index]++;
                if (isTarget && !_steps.Contains(0)) _trigger.TrySetResult(time.GetElapsedTime(start));
            }
        }
        catch (Exception exception) when (_isCut && (exception is OperationCanceledException || IsFailure(exception)))
        {
            // The operation is in doubt, however it has failed.
        }
    }
}
