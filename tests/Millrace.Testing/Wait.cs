using System.Runtime.CompilerServices;

namespace Millrace.Testing;

/// <summary>Waits with a timeout, so that a bug fails a test instead of hanging it.</summary>
internal static class Wait
{
    /// <summary>Far longer than any step needs on a busy machine, even a leader election.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Returns the result of the task, or throws <see cref="TimeoutException"/> after the timeout.</summary>
    public static Task<T> Within<T>(this Task<T> task) => task.WaitAsync(DefaultTimeout, TimeProvider.System);

    /// <summary>Polls a condition until it is true.</summary>
    /// <param name="what">Describes the condition for the failure message. Default: its source code.</param>
    public static Task UntilAsync(
        Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "",
        TimeSpan? longest = null) =>
        UntilAsync(() => Task.FromResult(condition()), what, longest);

    /// <inheritdoc cref="UntilAsync(Func{bool}, string, TimeSpan?)"/>
    public static async Task UntilAsync(
        Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "",
        TimeSpan? longest = null)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!await condition())
        {
            var waited = TimeProvider.System.GetElapsedTime(start);
            Assert.True(waited < (longest ?? DefaultTimeout), $"Timed out waiting until {what}.");
            await Task.Delay(PollInterval, TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }
}
