using Millrace.Edge.Http.Health;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Keeps a server that fails the <see cref="HiddenOriginalsRule"/> from starting, and later from being ready. A bucket
/// that is down stops nothing, and is checked when it answers.
/// </summary>
/// <param name="accepts">Whether the operator wants to use the buckets as they are.</param>
internal sealed partial class HiddenOriginalsWatcher(
    HiddenOriginalsRule check, bool accepts, TimeProvider time, ILogger<HiddenOriginalsWatcher> log)
    : BackgroundService, IReadinessCheck
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromSeconds(10);

    private volatile string? _problem;
    private bool _isAcceptancePending = accepts;
    private volatile bool _hasPassed;
    private bool _isFailing;

    public string? NotReadyReason =>
        _problem is null ? null : "A bucket lacks originals that this server has stored. See event 1101 in the log.";

    /// <summary>Whether no original is hidden. Nothing adds to the hidden ones while the server runs.</summary>
    public bool HasPassed => _hasPassed;

    /// <exception cref="IOException">The check has failed.</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await CheckAsync(StartupTimeout, cancellationToken);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            LogUnchecked($"It did not answer within {StartupTimeout.TotalSeconds} s.");
        }
        if (_problem is { } problem) throw new IOException($"--data: {problem}");
        await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (!_hasPassed && await timer.WaitForNextTickAsync(stoppingToken))
        {
            var before = _problem;
            await CheckAsync(Timeout.InfiniteTimeSpan, stoppingToken);
            if (_problem is { } problem && problem != before) LogProblem(problem);
        }
    }

    private async Task CheckAsync(TimeSpan timeout, CancellationToken stopping)
    {
        using var timer = new CancellationTokenSource(timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stopping, timer.Token);
        try
        {
            if (_isAcceptancePending) await check.AcceptAsync(linked.Token);
            _isAcceptancePending = false;
            _problem = await check.FindHiddenAsync(linked.Token);
            _hasPassed = _problem is null;
            _isFailing = false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing) LogUnchecked(exception.Message);
            _isFailing = true;
        }
    }

    [LoggerMessage(1101, LogLevel.Error, "{Problem}")]
    private partial void LogProblem(string problem);

    [LoggerMessage(1102, LogLevel.Warning, "The bucket could not be checked for originals that it hides. {Reason}")]
    private partial void LogUnchecked(string reason);
}
