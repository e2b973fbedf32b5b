using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using Millrace.Core.Retries;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// Maintains the connection to one RabbitMQ node. Reconnects indefinitely, using exponential backoff with jitter.
/// </summary>
/// <param name="responded">Called with true when the node accepts this process, and false when it rejects it.</param>
internal sealed partial class BrokerNode(
    NodeAddress address, RabbitQueueOptions options, RabbitMetrics metrics, TimeProvider time, Random random,
    Func<NodeSession, CancellationToken, Task> prepare, Action changed, Action<bool> responded, ILogger logger)
{
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(100);

    // Smoothing divisor of the exponential moving average, which covers roughly the last ten publisher confirms.
    private const int LatencySmoothing = 8;

    private readonly int _seed = random.Next();
    private long _latencyTicks;
    private volatile NodeSession? _session;
    private volatile string _status = "no connection has been established yet";

    /// <summary>The current session, or null while the node is disconnected.</summary>
    public NodeSession? Session => _session;

    /// <summary>The reason why the node cannot accept messages, or null if it is connected and not blocked.</summary>
    public string? UnavailableReason => _session is not { } session ? $"{address.Name}: {_status}"
        : session.Alarm is { } resource ? $"{address.Name}: publishing is blocked by a {resource} alarm"
        : null;

    /// <summary>
    /// Returns the node's average publisher confirm latency, or the age of the queue's oldest unconfirmed message if
    /// that is greater.
    /// </summary>
    public TimeSpan GetConfirmLatency(string queue)
    {
        var usual = TimeSpan.FromTicks(Interlocked.Read(ref _latencyTicks));
        var oldest = _session?.GetOldestUnconfirmedAge(queue) ?? TimeSpan.Zero;
        return oldest > usual ? oldest : usual;
    }

    /// <summary>Keeps the node connected until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var jitter = new Jitter(new Random(_seed));
        var backoff = new Backoff(FirstBackoff, options.ReconnectMax);
        while (!cancellationToken.IsCancellationRequested)
        {
            if (await RunSessionAsync(cancellationToken)) backoff.Reset();
            await WaitAsync(jitter.Around(backoff.Next()), cancellationToken);
        }
    }

    // Connects and waits until the session ends. Returns whether a connection was established.
    private async Task<bool> RunSessionAsync(CancellationToken cancellationToken)
    {
        var session = await TryConnectAsync(cancellationToken);
        if (session is null) return false;
        _session = session;
        responded(true);
        LogUp(address.Name);
        changed();
        try
        {
            SetStatus(await session.Lost.WaitAsync(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            // The process is disconnecting from the broker.
        }
        _session = null;
        changed();
        await session.DisposeAsync();
        return true;
    }

    private async Task<NodeSession?> TryConnectAsync(CancellationToken cancellationToken)
    {
        NodeSession? session = null;
        using var limit = new CancellationTokenSource(options.ConnectTimeout * 2, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            session = await OpenAsync(linked.Token);
            await prepare(session, cancellationToken);
            metrics.RecordConnect(address.Name, isUp: true);
            return session;
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            metrics.RecordConnect(address.Name, isUp: false);
            if (IsRejection(exception)) responded(false);
            if (!cancellationToken.IsCancellationRequested) SetStatus(NodeAddress.DescribeFailure(exception));
            if (session is not null) await session.DisposeAsync();
            return null;
        }
    }

    // The client library may ignore cancellation, so a connection that opens after the timeout is closed here.
    private async Task<NodeSession> OpenAsync(CancellationToken cancellationToken)
    {
        var opening = NodeSession.OpenAsync(address, options, time, changed, RecordConfirm, cancellationToken);
        try
        {
            return await opening.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _ = opening.ContinueWith(
                late => late.Status == TaskStatus.RanToCompletion ? CloseAsync(late) : Task.CompletedTask,
                CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            throw;
        }
    }

    private static async Task CloseAsync(Task<NodeSession> opened) => await (await opened).DisposeAsync();

    private void SetStatus(string status)
    {
        // Log only status changes, not every failed attempt.
        if (_status == status) return;
        _status = status;
        LogDown(address.Name, status);
        changed();
    }

    private async Task WaitAsync(TimeSpan backoff, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(backoff, time, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The process is disconnecting from the broker.
        }
    }

    private void RecordConfirm(TimeSpan age)
    {
        metrics.RecordConfirm(address.Name, age);
        // The average must stay below the timeout. A node above it gets no messages, so its average would never fall.
        var sample = Math.Min(age.Ticks, options.ConfirmTimeout.Ticks - 1);
        var pace = Interlocked.Read(ref _latencyTicks);
        Interlocked.Exchange(ref _latencyTicks, pace + ((sample - pace) / LatencySmoothing));
    }

    // PossibleAuthenticationFailureException is no rejection, because a node that stops during the login causes it too.
    private static bool IsRejection(Exception? exception) => exception switch
    {
        null => false,
        AuthenticationFailureException or AuthenticationException or QueueMismatchException => true,
        OperationInterruptedException { ShutdownReason.ReplyCode: Constants.AccessRefused or Constants.NotAllowed } =>
            true,
        _ => IsRejection(exception.InnerException),
    };

    /// <summary>Returns whether an exception indicates a node failure or a network failure.</summary>
    public static bool IsExpected(Exception exception) => exception
        is RabbitMQClientException or QueueMismatchException or IOException or TimeoutException
        or OperationCanceledException or System.Net.Sockets.SocketException or UnauthorizedAccessException
        or System.Security.Cryptography.CryptographicException or InvalidOperationException;

    [LoggerMessage(4100, LogLevel.Information, "Connected to RabbitMQ node {Node}")]
    private partial void LogUp(string node);

    [LoggerMessage(4101, LogLevel.Warning, "RabbitMQ node {Node} is unavailable: {Reason}; retrying")]
    private partial void LogDown(string node, string reason);
}
