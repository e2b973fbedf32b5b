namespace Millrace.Move;

/// <summary>Runs work concurrently, and prints how much is done.</summary>
internal static class Progress
{
    private const int ConcurrencyMax = 32;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <param name="what">Names the items and the action, such as <c>objects copied</c>.</param>
    public static async Task ForEachAsync<T>(
        IReadOnlyCollection<T> items, string what, Func<T, Task> act, CancellationToken cancel)
    {
        var done = 0;
        await using var timer = TimeProvider.System.CreateTimer(
            _ => Console.Error.WriteLine($"{Volatile.Read(ref done)} of {items.Count} {what}"), null, Interval,
            Interval);
        await Parallel.ForEachAsync(
            items, new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancel },
            async (item, _) =>
            {
                await act(item);
                Interlocked.Increment(ref done);
            });
    }
}
