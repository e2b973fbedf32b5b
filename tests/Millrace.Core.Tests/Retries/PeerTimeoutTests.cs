using System.Threading.Channels;
using Millrace.Core.Retries;

namespace Millrace.Core.Tests.Retries;

public sealed class PeerTimeoutTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(4);

    private readonly ManualTimer _clock = new();
    private readonly PeerTimeout _timeout;

    public PeerTimeoutTests()
    {
        _timeout = new PeerTimeout(Limit, _clock);
        _timeout.Token.Register(_clock.Dispose);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task Token_WhateverEachStepIsDelayedBy_ExpiresAfterRunningForLimit(int delaySeconds) =>
        Assert.Equal(Limit, await _clock.RunAsync(2 * Limit, TimeSpan.FromSeconds(delaySeconds)));

    [Fact]
    public async Task Restart_BeforeExpiration_GivesWholeLimitAgain()
    {
        await _clock.RunAsync(Limit / 2);

        _timeout.Restart();

        Assert.Equal(Limit, await _clock.RunAsync(2 * Limit));
    }

    [Fact]
    public async Task WasStalled_AfterPause_IsTrueUntilProcessHasRunAgain()
    {
        Assert.False(_timeout.WasStalled);

        _clock.Now += TimeSpan.FromHours(1);
        Assert.True(_timeout.WasStalled);

        await _clock.RunAsync(Limit / 4);
        Assert.True(_timeout.WasStalled);

        await _clock.RunAsync(Limit / 2);
        Assert.False(_timeout.WasStalled);
    }

    [Theory]
    [InlineData(200, false)]
    [InlineData(600, true)]
    public async Task WasStalled_WithBacklog_AddsUpLongDelays(int delayMs, bool expected)
    {
        await _clock.RunAsync(Limit * 0.75, TimeSpan.FromMilliseconds(delayMs));

        Assert.Equal(expected, _timeout.WasStalled);
    }

    [Fact]
    public async Task TryWait_WithoutResponse_ReturnsFalseAfterRunningForLimit()
    {
        using var clock = new ManualTimer();
        var waiting = PeerTimeout.TryWaitAsync(new TaskCompletionSource().Task, Limit, clock, Cancel);

        Assert.Equal(Limit, await clock.RunAsync(2 * Limit, delay: TimeSpan.FromMinutes(1)));
        Assert.False(await waiting);
    }

    [Fact]
    public async Task TryWait_BeforeLimit_PassesOnResponseFailureAndCancellation()
    {
        using var clock = new ManualTimer();
        using var stop = new CancellationTokenSource();
        TaskCompletionSource response = new(), failure = new(), silence = new();
        var waiting = Array.ConvertAll(
            [response, failure, silence], each => PeerTimeout.TryWaitAsync(each.Task, Limit, clock, stop.Token));

        response.SetResult();
        failure.SetException(new IOException());
        await stop.CancelAsync();

        Assert.True(await waiting[0]);
        await Assert.ThrowsAsync<IOException>(() => waiting[1]);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => waiting[2].WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System, Cancel));
    }

    public void Dispose()
    {
        _timeout.Dispose();
        _clock.Dispose();
    }

    private sealed class ManualTimer : TimeProvider, ITimer
    {
        private readonly Channel<TimeSpan> _dueTimes = Channel.CreateUnbounded<TimeSpan>();
        private Action? _fire;

        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        /// <summary>Fires the timer until it is disposed, and returns the time that passed without delays.</summary>
        public async Task<TimeSpan> RunAsync(TimeSpan longest, TimeSpan delay = default)
        {
            var (total, cancel) = (TimeSpan.Zero, TestContext.Current.CancellationToken);
            while (await _dueTimes.Reader.WaitToReadAsync(cancel) && total < longest)
            {
                var due = await _dueTimes.Reader.ReadAsync(cancel);
                total += due;
                Now += due + delay;
                _fire!();
            }
            return total;
        }

        public override long GetTimestamp() => Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _fire = () => callback(state);
            Change(dueTime, period);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => _dueTimes.Writer.TryWrite(dueTime);

        public void Dispose() => _dueTimes.Writer.TryComplete();

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
