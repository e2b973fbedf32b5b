using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Millrace.Drills.History;
using Millrace.Harness.Load;

namespace Millrace.Drills.Loading;

/// <summary>
/// Submits durable jobs as the API recommends: with an idempotency key, and with retries while the result is unknown.
/// Some jobs are also resubmitted after they are accepted. Each job is polled until it finishes, its result is read,
/// and all jobs are read again at the end of the drill.
/// </summary>
/// <param name="receiver">Name of the webhook endpoint to notify, or null for none.</param>
/// <param name="stop">Canceled when the drill ends.</param>
internal sealed class DurableJobs(
    ApiClient client, HistoryRecorder history, string? receiver, TimeProvider time, CancellationToken stop)
{
    private const int SubmitsMax = 40;
    private const int ResubmitEvery = 10;
    private const int PollConcurrency = 6;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // The Retry-After of a 409.
    private static readonly TimeSpan PendingPause = TimeSpan.FromSeconds(2);

    // Each poll reads the store three times, so frequent polling would dominate the store's load.
    private static readonly TimeSpan FirstPollDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPollDelay = TimeSpan.FromSeconds(4);
    private readonly ConcurrentDictionary<string, (Caller Caller, TestImage Subject)> _accepted = new();
    private readonly ConcurrentDictionary<string, bool> _ended = new();

    /// <summary>Whether a job may be submitted more than once.</summary>
    public required bool Resubmits { get; init; }

    /// <summary>Number of accepted jobs that have not been seen to finish.</summary>
    public int Open => _accepted.Count - _ended.Count;

    /// <summary>IDs of the jobs that have been seen to finish.</summary>
    public IEnumerable<string> Ended => _ended.Keys;

    /// <summary>Submits one job and polls it until it finishes or the drill ends.</summary>
    public async Task RunAsync(int number, Caller caller, TestImage subject)
    {
        if (await SubmitAsync(number, caller, subject) is not { } job) return;
        if (Resubmits && number % ResubmitEvery == 0) await SubmitAsync(number, caller, subject);
        try
        {
            for (var wait = FirstPollDelay; ; wait = wait < MaxPollDelay ? 2 * wait : MaxPollDelay)
            {
                await Task.Delay(wait, time, stop);
                if (await TryFinishAsync(job, caller, subject)) break;
            }
        }
        catch (OperationCanceledException)
        {
            // The drill has ended. The checkers evaluate the unfinished job.
        }
    }

    /// <summary>Polls the open jobs, a few at a time, until all have finished or the time limit has passed.</summary>
    public Task FinishAllAsync(int concurrency, TimeSpan limit)
    {
        var start = time.GetTimestamp();
        return Parallel.ForEachAsync(
            _accepted.Where(job => !_ended.ContainsKey(job.Key)),
            new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = stop },
            async (job, token) =>
            {
                while (!await TryFinishAsync(job.Key, job.Value.Caller, job.Value.Subject))
                {
                    if (time.GetElapsedTime(start) > limit) throw new TimeoutException($"Job {job.Key} is still open.");
                    await Task.Delay(FirstPollDelay, time, token);
                }
            });
    }

    /// <summary>Reads every accepted job again, and lists the jobs of each tenant.</summary>
    public async Task RecheckAsync(IReadOnlyList<Caller> callers)
    {
        await Parallel.ForEachAsync(
            _accepted, new ParallelOptions { MaxDegreeOfParallelism = PollConcurrency },
            async (promise, _) =>
            {
                var (job, (caller, subject)) = promise;
                if (await PollAsync(job, caller)) await ReadAsync(job, caller, subject);
            });
        foreach (var caller in callers.DistinctBy(caller => caller.Tenant)) await ListAsync(caller);
    }

    /// <summary>Submits one job without polling it. The number is the job's idempotency key.</summary>
    /// <returns>The job ID, or null if the job was not accepted.</returns>
    public async Task<string?> SubmitAsync(int number, Caller caller, TestImage subject)
    {
        var key = number.ToString(CultureInfo.InvariantCulture);
        for (var i = 1; i <= SubmitsMax && !stop.IsCancellationRequested; i++)
        {
            var reply = await SubmitOnceAsync(key, caller, subject);
            if (reply.Classify() is EntryType.Ok)
            {
                var job = ReadJobId(reply.Body);
                _accepted.TryAdd(job, (caller, subject));
                return job;
            }
            if (!ShouldRetry(reply)) return null;
            await Task.Delay(reply.Status == 409 ? PendingPause : Pause, time, CancellationToken.None);
        }
        return null;
    }

    private bool ShouldRetry(Reply reply) => Resubmits && reply.Status is < 400 or 409 or >= 429;

    private async Task<Reply> SubmitOnceAsync(string key, Caller caller, TestImage subject)
    {
        var entry = Entry(Operation.Submit, caller) with
        {
            Key = key,
            Image = subject.Name,
            Units = 1,
            BytesIn = subject.Bytes.Length,
        };
        history.Append(entry);
        var query = receiver is null ? subject.Query : $"{subject.Query}&webhook={receiver}";
        var reply = await client.SendAsync(
            HttpMethod.Post, "/v1/jobs?" + query, caller.Key, subject.Bytes, key, CancellationToken.None);
        history.Append(reply.ToEntry(entry) with
        {
            JobId = reply.Classify() is EntryType.Ok ? ReadJobId(reply.Body) : "",
        });
        return reply;
    }

    private async Task<bool> TryFinishAsync(string job, Caller caller, TestImage subject)
    {
        if (!await PollAsync(job, caller)) return false;
        _ended[job] = true;
        await ReadAsync(job, caller, subject);
        return true;
    }

    private async Task<bool> PollAsync(string job, Caller caller)
    {
        var reply = await client.SendAsync(
            HttpMethod.Get, $"/v1/jobs/{job}", caller.Key, null, null, CancellationToken.None);
        if (reply.Status != 200)
        {
            history.Append(reply.ToEntry(Entry(Operation.Poll, caller)) with { JobId = job });
            return false;
        }
        using var look = JsonDocument.Parse(reply.Body);
        var state = look.RootElement.GetProperty("state").GetString()!;
        if (state is "accepted" or "working") return false;
        history.Append(Entry(Operation.Poll, caller) with
        {
            Type = EntryType.Ok,
            JobId = job,
            Status = state,
            Sha256 = HashOutcome(look.RootElement),
        });
        return true;
    }

    // Hashes the fields of an outcome that must never change.
    private static string HashOutcome(JsonElement job)
    {
        var finished = job.TryGetProperty("finishedAt", out var at) ? at.ToString() : "";
        return Hash(Encoding.UTF8.GetBytes($"{job.GetProperty("state")} {finished} {job.GetProperty("results")}"));
    }

    private async Task ReadAsync(string job, Caller caller, TestImage subject)
    {
        var reply = await client.SendAsync(
            HttpMethod.Get, $"/v1/jobs/{job}/result", caller.Key, null, null, CancellationToken.None);
        history.Append(reply.ToEntry(Entry(Operation.Result, caller)) with
        {
            JobId = job,
            Image = subject.Name,
            Sha256 = reply.Status == 200 ? Hash(reply.Body) : "",
            BytesOut = reply.Status == 200 ? reply.Body.Length : 0,
        });
    }

    private async Task ListAsync(Caller caller)
    {
        for (string? path = "/v1/jobs?limit=100"; path is not null;)
        {
            var reply = await client.SendAsync(HttpMethod.Get, path, caller.Key, null, null, CancellationToken.None);
            if (reply.Status != 200) return;
            using var page = JsonDocument.Parse(reply.Body);
            foreach (var job in page.RootElement.GetProperty("jobs").EnumerateArray())
            {
                var original = OriginalUploads.FindPreparedPath(job);
                history.Append(Entry(original is null ? Operation.Outcome : Operation.Prepare, caller) with
                {
                    Type = EntryType.Ok,
                    Key = original ?? "",
                    JobId = job.GetProperty("id").GetString()!,
                    Status = job.GetProperty("state").GetString()!,
                });
            }
            var next = page.RootElement.GetProperty("next").GetString();
            path = next is null ? null : $"/v1/jobs?limit=100&cursor={Uri.EscapeDataString(next)}";
        }
    }

    private static HistoryEntry Entry(string operation, Caller caller) =>
        new() { Process = $"jobs-{caller.Tenant}", F = operation, Tenant = caller.Tenant, Lane = "bulk" };

    private static string ReadJobId(byte[] body)
    {
        using var job = JsonDocument.Parse(body);
        return job.RootElement.GetProperty("id").GetString()!;
    }

    private static string Hash(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
}
