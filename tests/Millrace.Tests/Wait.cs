namespace Millrace.Tests;

/// <summary>Polls a condition until it is true or a timeout expires.</summary>
internal static class Wait
{
    /// <summary>Default timeout for all waits in these tests.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    public static Task UntilAsync(Func<bool> condition, string what, TimeSpan? longest = null) =>
        UntilAsync(() => Task.FromResult(condition()), what, longest);

    public static async Task UntilAsync(Func<Task<bool>> condition, string what, TimeSpan? longest = null)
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
