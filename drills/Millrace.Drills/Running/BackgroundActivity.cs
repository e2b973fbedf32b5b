namespace Millrace.Drills.Running;

/// <summary>Runs a background task for the duration of an action.</summary>
internal static class BackgroundActivity
{
    /// <summary>Runs both, and stops and awaits the background task when the action completes or fails.</summary>
    /// <param name="beside">The background task, which runs until its token is canceled.</param>
    /// <param name="cancellationToken">Also stops the background task.</param>
    public static async Task RunAsync(
        Func<CancellationToken, Task> beside, Func<Task> act, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = beside(stop.Token);
        try
        {
            await act();
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }
}
