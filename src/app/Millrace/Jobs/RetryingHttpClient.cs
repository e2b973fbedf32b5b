using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Millrace.Core.Retries;

namespace Millrace.Jobs;

/// <summary>
/// Sends requests to one server and retries while the server is unavailable or overloaded. This is the only layer of
/// the jobs client that retries.
/// </summary>
/// <param name="client">A client whose base address is the server.</param>
/// <param name="retryTimeout">Maximum time from the first attempt of a request to its last retry.</param>
internal sealed class RetryingHttpClient(HttpClient client, TimeSpan retryTimeout, TimeProvider time, Jitter jitter)
{
    private static readonly TimeSpan InitialDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);
    private const int ProblemBytesMax = 64 * 1024;

    /// <summary>Sends a request and retries transient failures.</summary>
    /// <param name="make">Creates the request. Called once per attempt.</param>
    /// <param name="cancellationToken">Cancels the operation. The server might still process the request.</param>
    /// <returns>A successful response, which the caller must dispose.</returns>
    /// <exception cref="RequestRejectedException">The server returned a permanent error.</exception>
    /// <exception cref="TimeoutException">The request did not succeed within the retry timeout.</exception>
    public async Task<HttpResponseMessage> SendAsync(
        Func<HttpRequestMessage> make, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        for (var backoff = new Backoff(InitialDelay, MaxDelay); ;)
        {
            var (answer, trouble) = await SendOnceAsync(make, cancellationToken);
            if (trouble.Length == 0) return answer!;
            var wait = backoff.Next();
            var asked = GetRetryDelay(answer?.Headers.RetryAfter) is { } told && told > wait ? told : wait;
            answer?.Dispose();
            if (time.GetElapsedTime(start) + asked > retryTimeout)
            {
                throw new TimeoutException(
                    $"Requests to {client.BaseAddress} kept failing for {retryTimeout.TotalSeconds:0} s: {trouble}.");
            }
            await Task.Delay(jitter.AtLeast(asked), time, cancellationToken);
        }
    }

    /// <summary>Waits before the next status poll, honoring the Retry-After header.</summary>
    public Task PauseAsync(RetryConditionHeaderValue? told, CancellationToken cancellationToken) =>
        Task.Delay(jitter.AtLeast(GetRetryDelay(told) ?? InitialDelay), time, cancellationToken);

    /// <returns>The response, if any, and a description of the transient failure, which is empty on success.</returns>
    private async Task<(HttpResponseMessage? Answer, string Trouble)> SendOnceAsync(
        Func<HttpRequestMessage> make, CancellationToken cancellationToken)
    {
        try
        {
            using var request = make();
            var answer = await client.SendAsync(request, cancellationToken);
            if (answer.IsSuccessStatusCode) return (answer, "");
            if (IsTransient(answer))
                return (answer, $"the server returned {(int)answer.StatusCode} {answer.ReasonPhrase}");
            using (answer) throw await CreateRejectionAsync(answer, cancellationToken);
        }
        catch (HttpRequestException exception)
        {
            return (null, exception.Message);
        }
        catch (TaskCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, $"the server did not respond within {client.Timeout.TotalSeconds:0} s");
        }
    }

    // A 409 with Retry-After means that another request with the same idempotency key is still in progress.
    private static bool IsTransient(HttpResponseMessage answer) => answer.StatusCode
        is HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout or HttpStatusCode.BadGateway
        or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout or HttpStatusCode.InternalServerError
        || (answer.StatusCode == HttpStatusCode.Conflict && answer.Headers.RetryAfter is not null);

    private static async Task<RequestRejectedException> CreateRejectionAsync(
        HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        await answer.Content.LoadIntoBufferAsync(ProblemBytesMax, cancellationToken);
        var text = await answer.Content.ReadAsByteArrayAsync(cancellationToken);
        // A server without durable jobs returns 404 for the jobs endpoints.
        var concernsAll = answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
            || (answer.StatusCode == HttpStatusCode.NotFound && answer.RequestMessage?.Method == HttpMethod.Post);
        try
        {
            using var problem = JsonDocument.Parse(text);
            return new RequestRejectedException(
                RequestRejectedException.FormatProblem(problem.RootElement), concernsAll);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return new RequestRejectedException($"The server returned status {(int)answer.StatusCode}.", concernsAll);
        }
    }

    private TimeSpan? GetRetryDelay(RetryConditionHeaderValue? told)
    {
        var asked = told?.Delta ?? (told?.Date is { } date ? date - time.GetUtcNow() : null);
        return asked is null || asked < TimeSpan.Zero ? null : asked < MaxDelay ? asked : MaxDelay;
    }

}
