using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Originals;

/// <summary>Sends requests about originals, and waits when work on many files reaches the plan's rate limit.</summary>
internal sealed class LibraryRequests(ApiConnection edge, TimeProvider time, CancellationToken cancellationToken)
{
    private const int AttemptsMax = 60;
    private const int Concurrency = 4;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public Task<T> GetAsync<T>(string path) => PaceAsync(() => edge.GetAsync<T>(path, cancellationToken));

    public Task<T> PostAsync<T>(string action, object body) =>
        PaceAsync(() => edge.PostAsync<T>("v1/originals:" + action, body, cancellationToken));

    public Task<ApiResponse> PostIfMatchAsync(string action, object body, string etag) =>
        PaceAsync(() => edge.PostIfMatchAsync("v1/originals:" + action, body, etag, cancellationToken));

    public Task DeleteAsync(string path) =>
        PaceAsync(() => edge.SendAsync(HttpMethod.Delete, path, null, cancellationToken));

    public Task ForEachAsync<T>(IEnumerable<T> items, Func<T, Task> action) => Parallel.ForEachAsync(
        items, new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellationToken },
        async (item, _) => await action(item));

    public Task DelayAsync(TimeSpan delay) => Task.Delay(delay, time, cancellationToken);

    private async Task<T> PaceAsync<T>(Func<Task<T>> send)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await send();
            }
            catch (ApiException error) when (error.Status == 429 && attempt < AttemptsMax)
            {
                await DelayAsync(RetryDelay);
            }
        }
    }
}
