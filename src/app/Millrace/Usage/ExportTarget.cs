using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Millrace.Core.Retries;
using Millrace.Jobs;

namespace Millrace.Usage;

/// <summary>
/// Where events go, in posts of several, some at once; the one layer that tries again. Posts that are under way when it
/// is disposed are given up.
/// </summary>
/// <param name="client">Has the address, and the headers of every post.</param>
/// <param name="form">Of the events.</param>
/// <param name="retryTimeout">From the first failure of a post to its last try.</param>
/// <param name="time">Of all waits.</param>
/// <param name="jitter">Spreads the waits.</param>
internal sealed class ExportTarget(
    HttpClient client, ExportFormat form, TimeSpan retryTimeout, TimeProvider time, Jitter jitter) : IAsyncDisposable
{
    private const int RefusalCharactersMax = 500;
    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LastWait = TimeSpan.FromSeconds(20);

    private readonly List<string> _waiting = new(form.BatchSize);
    private readonly List<Task> _posts = new(form.Concurrency);
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Adds an event; posts when enough are together.</summary>
    /// <exception cref="RefusedException">An earlier one is refused; the message is the receiver's.</exception>
    /// <exception cref="TimeoutException">An earlier one was not taken within the retry timeout.</exception>
    public async Task AddAsync(string line, CancellationToken cancellationToken)
    {
        _waiting.Add(line);
        if (_waiting.Count == form.BatchSize) await BeginAsync(cancellationToken);
    }

    /// <summary>Posts what waits; returns when all is taken.</summary>
    /// <inheritdoc cref="AddAsync"/>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_waiting.Count > 0) await BeginAsync(cancellationToken);
        while (_posts.Count > 0) await EndOneAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_posts).ContinueWith(
            _ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        _stop.Dispose();
    }

    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        while (_posts.Count >= form.Concurrency) await EndOneAsync();
        var body = form.BatchSize == 1 ? _waiting[0] : $"[{string.Join(',', _waiting)}]";
        _waiting.Clear();
        _posts.Add(PostUntilAsync(Encoding.UTF8.GetBytes(body), cancellationToken));
    }

    private async Task EndOneAsync()
    {
        var ended = await Task.WhenAny(_posts);
        _posts.Remove(ended);
        await ended;
    }

    private async Task PostUntilAsync(byte[] body, CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        await PostAsync(body, linked.Token);
    }

    private async Task PostAsync(byte[] body, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        for (var backoff = new Backoff(FirstWait, LastWait); ;)
        {
            var (trouble, asked) = await TryAsync(body, cancellationToken);
            if (trouble is null) return;
            var wait = backoff.Next();
            var pause = jitter.AtLeast(asked > wait ? asked.Value : wait);
            if (time.GetElapsedTime(start) + pause > retryTimeout)
            {
                throw new TimeoutException(
                    $"{client.BaseAddress} does not take events, "
                    + $"tried for {retryTimeout.TotalSeconds:0} s: {trouble}.");
            }
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    /// <returns>Why it must be tried again, and when at the earliest; null when it need not be.</returns>
    private async Task<(string? Trouble, TimeSpan? Asked)> TryAsync(byte[] body, CancellationToken cancellationToken)
    {
        try
        {
            using var content = new ByteArrayContent(body);
            content.Headers.ContentType = MediaTypeHeaderValue.Parse(form.MediaType);
            using var answer = await client.PostAsync((Uri?)null, content, cancellationToken);
            if (answer.IsSuccessStatusCode) return (null, null);
            var asked = answer.Headers.RetryAfter?.Delta;
            if (IsPassing(answer.StatusCode)) return ($"it answers {(int)answer.StatusCode}", asked);
            var refusal = await answer.Content.ReadAsStringAsync(cancellationToken);
            if (form.IsDuplicate(refusal)) return (null, null);
            throw new RefusedException(
                $"{client.BaseAddress} refuses events with {(int)answer.StatusCode}: "
                + refusal[..Math.Min(refusal.Length, RefusalCharactersMax)]);
        }
        catch (HttpRequestException exception)
        {
            return (exception.Message, null);
        }
        catch (TaskCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ($"it did not answer within {client.Timeout.TotalSeconds:0} s", null);
        }
    }

    // 409 is Stripe's word for another change of the same customer just now.
    private static bool IsPassing(HttpStatusCode status) => status is HttpStatusCode.RequestTimeout
        or HttpStatusCode.Conflict or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
}
