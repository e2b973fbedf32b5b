using Millrace.Edge.Http.Health;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Keeps a server that fails the <see cref="BucketCheck"/> from starting, and later from being ready. A bucket that is
/// down stops nothing, and is checked when it answers.
/// </summary>
/// <param name="accepts">Whether the operator wants to use the buckets as they are.</param>
internal sealed partial class BucketWatcher(
    BucketCheck check, bool accepts, TimeProvider time, ILogger<BucketWatcher> log) : BackgroundService, IReadinessCheck
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromSeconds(10);

    private volatile string? _problem;
    private bool _isAcceptancePending = accepts;
    private bool _mayHide = true;
    private bool _isFailing;

    public string? NotReadyReason =>
        _problem is null ? null : "A bucket lacks originals that this server has stored. See event 1097 in the log.";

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
        while (await timer.WaitForNextTickAsync(stoppingToken))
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

            // Nothing adds to the hidden originals while the server runs.
            var hidden = _mayHide ? await check.FindHiddenAsync(linked.Token) : null;
            _mayHide = hidden is not null;
            _problem = hidden ?? await check.FindLostAsync(linked.Token);
            if (_problem is null) await check.RecordAsync(linked.Token);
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

    [LoggerMessage(1098, LogLevel.Warning, "The bucket's identity could not be checked. {Reason}")]
    private partial void LogUnchecked(string reason);
}
