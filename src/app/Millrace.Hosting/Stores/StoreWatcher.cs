using Millrace.Edge.Http.Health;
using Millrace.Queue.Rabbit.Members;

namespace Millrace.Hosting.Stores;

/// <summary>
/// Refreshes a <see cref="StoreGuard"/>, and keeps the process from being ready while the store lacks its ID. A store
/// that is down stops nothing, and is checked when it answers.
/// </summary>
/// <param name="membership">
/// Null on a single server, which does not start with such a store. A region's process waits for its repair.
/// </param>
internal sealed partial class StoreWatcher(
    StoreGuard guard, TimeProvider time, ILogger<StoreWatcher> log, RegionMembership? membership = null)
    : BackgroundService, IReadinessCheck
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private const int QuickRounds = 5;
    private static readonly TimeSpan QuickInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _attempted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _createdAt = time.GetTimestamp();
    private string? _logged;
    private bool _isFailing;

    public string? NotReadyReason => guard.Problem switch
    {
        { } problem => $"{membership?.StoreMismatch} {problem}".TrimStart(),
        null when IsStarting => "The identity of the object store has not been checked yet.",
        null => null,
    };

    // A bucket that is emptied later affects all edges, which can still convert images.
    public bool IsShared => membership is { HasBelonged: true } && guard.WasOwn;

    private bool IsStarting => !_attempted.Task.IsCompleted && time.GetElapsedTime(_createdAt) < StartupTimeout;

    /// <exception cref="IOException">A single server's store lacks its ID.</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await base.StartAsync(cancellationToken);
        if (membership is not null) return;
        await _attempted.Task.WaitAsync(StartupTimeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (guard.Problem is { } problem) throw new IOException($"--data: {problem}");
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            // A new ID is recorded in one of the first rounds.
            for (var round = 0L; ; round++)
            {
                await CheckAsync(stoppingToken);
                _attempted.TrySetResult();
                await Task.Delay(guard.IsOwn && round >= QuickRounds ? Interval : QuickInterval, time, stoppingToken);
                if (guard.Problem is { } problem && problem != _logged) LogProblem(problem);
                _logged = guard.Problem;
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is shutting down.
        }
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        try
        {
            await guard.RefreshAsync(stopping);
            _isFailing = false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing) LogUnchecked(exception.Message);
            _isFailing = true;
        }
    }

    [LoggerMessage(1097, LogLevel.Error, "{Problem}")]
    private partial void LogProblem(string problem);

    [LoggerMessage(1098, LogLevel.Warning, "The object store's identity could not be checked. {Reason}")]
    private partial void LogUnchecked(string reason);
}
