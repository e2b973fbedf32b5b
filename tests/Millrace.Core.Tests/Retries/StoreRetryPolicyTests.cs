using Millrace.Core.Retries;

namespace Millrace.Core.Tests.Retries;

public sealed class StoreRetryPolicyTests
{
    private const int TriesMax = 3;

    private int _retried;

    [Fact]
    public async Task RunAsync_AfterTransientFailures_ReturnsResultOfLastAttempt()
    {
        var answer = await CreatePolicy().RunAsync(
            "ask", (number, _) => number < TriesMax ? throw new TimeoutException() : Task.FromResult(number),
            int.MaxValue, TestContext.Current.CancellationToken);

        Assert.Equal((TriesMax, TriesMax - 1), (answer, _retried));
    }

    [Theory]
    [InlineData(int.MaxValue, TriesMax)]
    [InlineData(1, 1)]
    public async Task RunAsync_WhenAllAttemptsFail_ThrowsClassifiedException(int triesMax, int tries)
    {
        var failure = await Assert.ThrowsAsync<IOException>(() => CreatePolicy().RunAsync<int>(
            "ask", (_, _) => throw new TimeoutException(), triesMax, TestContext.Current.CancellationToken));

        Assert.Equal(("Operation 'ask' failed.", tries - 1), (failure.Message, _retried));
    }

    [Fact]
    public async Task RunAsync_WithPermanentFailure_DoesNotRetry()
    {
        await Assert.ThrowsAsync<IOException>(() => CreatePolicy().RunAsync<int>(
            "ask", _ => throw new UnauthorizedAccessException(), TestContext.Current.CancellationToken));

        Assert.Equal(0, _retried);
    }

    [Fact]
    public async Task RunAsync_WithUnexpectedException_RethrowsUnchanged()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => CreatePolicy().RunAsync<int>(
            "ask", _ => throw new InvalidOperationException(), TestContext.Current.CancellationToken));

        Assert.Equal(0, _retried);
    }

    [Fact]
    public async Task RunAsync_WhileMakingProgress_ContinuesPastAttemptLimit()
    {
        var left = 2 * TriesMax;

        await CreatePolicy().RunAsync(
            "store", _ => Task.FromResult(--left == 0 ? AttemptProgress.Done : AttemptProgress.Some),
            TestContext.Current.CancellationToken);

        Assert.Equal(0, left);
        await Assert.ThrowsAsync<IOException>(() => CreatePolicy().RunAsync(
            "store", _ => Task.FromResult(AttemptProgress.None), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task RunAsync_WhenIdleTimeoutElapses_CancelsEachAttempt()
    {
        await Assert.ThrowsAsync<IOException>(() => CreatePolicy(TimeSpan.FromMilliseconds(1)).RunAsync<int>(
            "ask",
            async silence =>
            {
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, silence.Token);
                return 0;
            },
            TestContext.Current.CancellationToken));

        Assert.Equal(TriesMax - 1, _retried);
    }

    [Fact]
    public async Task RunAsync_WhenCallerCancels_DoesNotRetry()
    {
        using var caller = new CancellationTokenSource();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => CreatePolicy().RunAsync<int>(
            "ask",
            silence =>
            {
                caller.Cancel();
                silence.Token.ThrowIfCancellationRequested();
                return Task.FromResult(0);
            },
            caller.Token));

        Assert.Equal(0, _retried);
    }

    private StoreRetryPolicy CreatePolicy(TimeSpan? silence = null) => new(
        new RetrySettings(silence ?? TimeSpan.FromMinutes(1), TimeSpan.FromTicks(1), TriesMax), Classify,
        () => _retried++, TimeProvider.System, new Jitter(new Random(1)));

    private static AttemptFailure? Classify(string what, Exception exception) => exception is InvalidOperationException
        ? null
        : new AttemptFailure(
            new IOException($"Operation '{what}' failed."), exception is not UnauthorizedAccessException);
}
