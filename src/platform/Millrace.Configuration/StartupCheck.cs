using Microsoft.Extensions.Hosting;

namespace Millrace.Configuration;

/// <summary>
/// Checks a remote store at startup. A misconfigured store prevents startup. If the store is down or slow, the process
/// starts, and the check continues in the background. All checks of a host run concurrently.
/// </summary>
/// <typeparam name="TException">The exception that reports a failure of the store.</typeparam>
/// <param name="interval">The delay between attempts.</param>
public abstract class StartupCheck<TException>(TimeSpan interval, TimeProvider time)
    : BackgroundService, IHostedLifecycleService
    where TException : Exception
{
    // A third of the time that systemd allows for startup. A new SeaweedFS bucket needs 20 seconds.
    private const int WaitSecondsMax = 30;

    private Task _attempt = Task.CompletedTask;
    private Task? _wait;

    /// <summary>Begins the check. The host calls this for every check before it starts any service.</summary>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _wait = BeginAsync(cancellationToken);
        return Task.CompletedTask;
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (_wait ?? BeginAsync(cancellationToken));
            OnResponse(isAccepted: true);
            return;
        }
        catch (TimeoutException)
        {
            OnNotReady($"The startup check did not finish within {WaitSecondsMax} s. Check that the store responds.");
        }
        catch (TException exception) when (IsTransient(exception))
        {
            OnNotReady(exception.Message);
        }
        await base.StartAsync(cancellationToken);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Makes one attempt, and throws <typeparamref name="TException"/> if the store is unusable.</summary>
    protected abstract Task CheckAsync(CancellationToken cancellationToken);

    /// <summary>Returns whether a failure can end without a change to the settings.</summary>
    protected abstract bool IsTransient(TException exception);

    protected abstract void OnNotReady(string reason);

    /// <summary>Called when a store that was not ready passes the check.</summary>
    protected abstract void OnRecovered();

    /// <summary>Called when the store passes the check, or fails it for a reason that is not transient.</summary>
    protected abstract void OnResponse(bool isAccepted);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (!await HasPassedAsync(stoppingToken))
            {
                await Task.Delay(interval, time, stoppingToken);
                _attempt = CheckAsync(stoppingToken);
            }
            OnResponse(isAccepted: true);
            OnRecovered();
        }
        catch (OperationCanceledException)
        {
            // The host is stopping, or its startup was canceled.
        }
    }

    private Task BeginAsync(CancellationToken cancellationToken)
    {
        // The AWS SDK can block while it looks for credentials.
        _attempt = Task.Run(() => CheckAsync(cancellationToken), cancellationToken);
        return _attempt.WaitAsync(TimeSpan.FromSeconds(WaitSecondsMax), time, cancellationToken);
    }

    private async Task<bool> HasPassedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _attempt.WaitAsync(cancellationToken);
            return true;
        }
        catch (TException exception)
        {
            if (!IsTransient(exception)) OnResponse(isAccepted: false);
            OnNotReady(exception.Message);
            return false;
        }
    }
}
