using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using Millrace.Region.Load;
using Millrace.Region.Running;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Submits durable jobs while the queue leader, a worker and a storage node are killed in sequence. Each job must have
/// exactly one outcome, a result identical to the interactive response, and a delivered webhook.
/// </summary>
internal static class JobsCheck
{
    private const int Concurrency = 16;
    private const string Query = "width=300&format=jpeg";
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan EndLimit = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan WebhookTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static async Task<Verdict> RunAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var verdict = new Verdict("jobs");
        await WarmUp.RunAsync(context, verdict, cancellationToken);
        using var client = new JobClient(() => context.EdgeAddresses, RequestTimeout, context.Time);
        var expected = await GetExpectedHashesAsync(context, client, cancellationToken);
        var jobs = await SubmitAsync(context, client, verdict, cancellationToken);
        var outcomes = await VerifyOutcomesAsync(context, client, jobs, expected, verdict, cancellationToken);
        await VerifyWebhooksAsync(context, jobs, verdict, cancellationToken);
        await VerifyOutcomesUnchangedAsync(client, jobs, outcomes, verdict, cancellationToken);
        return verdict;
    }

    private static async Task<IReadOnlyList<string>> GetExpectedHashesAsync(
        CheckContext context, JobClient client, CancellationToken cancellationToken)
    {
        var hashes = new List<string>();
        for (var photo = 0; photo < context.Photos.Count; photo++)
            hashes.Add(Hash(await client.ConvertAsync(context.Photos[photo], Query, "open", cancellationToken)));
        return hashes;
    }

    private static async Task<IReadOnlyList<AcceptedJob>> SubmitAsync(
        CheckContext context, JobClient client, Verdict verdict, CancellationToken cancellationToken)
    {
        var total = context.Region.Jobs;
        Console.Out.WriteLine($"{total} jobs, concurrency {Concurrency}:");
        var jobs = new ConcurrentBag<AcceptedJob>();
        var harm = new JobFaults(context, total, cancellationToken);
        var start = context.Time.GetTimestamp();
        await Parallel.ForAsync(
            0, total,
            new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellationToken },
            async (number, cancelled) =>
            {
                harm.OnProgress(number);
                var tenant = $"tenant-{number % RegionSettings.Tenants}";
                var query = $"{Query}&webhook=ear";
                var key = number.ToString(CultureInfo.InvariantCulture);
                jobs.Add(new(
                    number, tenant, await client.SubmitAsync(context.Photos[number], query, tenant, key, cancelled)));
            });
        await harm.EndAsync();
        var took = context.Time.GetElapsedTime(start);
        var retries = client.Retries.Select(retry => $"{retry.Key}: {retry.Value}").DefaultIfEmpty("nothing");
        Console.Out.WriteLine($"  all accepted in {took.TotalSeconds:0} s; retried: {string.Join(", ", retries)}");
        verdict.Expect(
            harm.Happened.Count == JobFaults.StepCount, $"injected faults: {string.Join(", ", harm.Happened)}");
        var ids = jobs.Select(job => job.Id).Distinct().Count();
        verdict.Expect(ids == total, $"{ids} jobs were accepted for {total} idempotency keys");
        return [.. jobs];
    }

    private static async Task<IReadOnlyDictionary<int, string>> VerifyOutcomesAsync(
        CheckContext context, JobClient client, IReadOnlyList<AcceptedJob> jobs, IReadOnlyList<string> expected,
        Verdict verdict,
        CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var ends = new ConcurrentDictionary<string, int>();
        var outcomes = new ConcurrentDictionary<int, string>();
        var wrong = 0;
        await Parallel.ForEachAsync(
            jobs,
            new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellationToken },
            async (job, cancelled) =>
            {
                (var state, outcomes[job.Number]) = await WaitForJobAsync(context, client, job, start, cancelled);
                ends.AddOrUpdate(state, 1, (_, before) => before + 1);
                if (state != "succeeded") return;
                var result = await client.FetchAsync($"/v1/jobs/{job.Id}/result", job.Tenant, cancelled);
                if (Hash(result) != expected[job.Number % expected.Count]) Interlocked.Increment(ref wrong);
            });
        var text = string.Join(", ", ends.Select(end => $"{end.Value} {end.Key}"));
        Console.Out.WriteLine($"  all finished {context.Time.GetElapsedTime(start).TotalSeconds:0} s later");
        verdict.Expect(ends.Count == 1 && ends.ContainsKey("succeeded"), $"final states of {jobs.Count} jobs: {text}");
        verdict.Expect(wrong == 0, $"{wrong} results differ from the interactive response");
        return outcomes;
    }

    /// <returns>The job's state and the parts of its outcome that must never change.</returns>
    private static async Task<(string State, string Outcome)> WaitForJobAsync(
        CheckContext context, JobClient client, AcceptedJob job, long start, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var look = await client.GetStatusAsync(job.Id, job.Tenant, cancellationToken);
            var state = look.RootElement.GetProperty("state").GetString()!;
            if (state is not ("accepted" or "working")) return (state, GetOutcome(look.RootElement));
            if (context.Time.GetElapsedTime(start) > EndLimit)
                return ($"still {state} after {EndLimit.TotalMinutes} min", "");
            await Task.Delay(PollInterval, context.Time, cancellationToken);
        }
    }

    private static string GetOutcome(JsonElement job) =>
        $"{job.GetProperty("state")} {job.GetProperty("finishedAt")} {job.GetProperty("results")}";

    // Listings can be stale after a storage node outage, so fetch each job by ID.
    private static async Task VerifyOutcomesUnchangedAsync(
        JobClient client, IReadOnlyList<AcceptedJob> jobs, IReadOnlyDictionary<int, string> outcomes, Verdict verdict,
        CancellationToken cancellationToken)
    {
        var changed = 0;
        await Parallel.ForEachAsync(
            jobs,
            new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellationToken },
            async (job, cancelled) =>
            {
                using var look = await client.GetStatusAsync(job.Id, job.Tenant, cancelled);
                if (GetOutcome(look.RootElement) != outcomes[job.Number]) Interlocked.Increment(ref changed);
            });
        verdict.Expect(
            changed == 0 && outcomes.Count == jobs.Count,
            $"{outcomes.Count} outcomes of {jobs.Count} jobs, {changed} of them changed afterwards");
    }

    private static async Task VerifyWebhooksAsync(
        CheckContext context, IReadOnlyList<AcceptedJob> jobs, Verdict verdict, CancellationToken cancellationToken)
    {
        var listener = context.Region.WebhookReceiver!;
        var start = context.Time.GetTimestamp();
        var ids = jobs.Select(job => job.Id.ToString()).ToList();
        while (ids.Exists(id => !listener.Received.ContainsKey(id))
            && context.Time.GetElapsedTime(start) < WebhookTimeout)
        {
            await Task.Delay(PollInterval, context.Time, cancellationToken);
        }
        var unheard = ids.Count(id => !listener.Received.ContainsKey(id));
        var twice = listener.Received.Values.Count(times => times > 1);
        verdict.Expect(
            unheard == 0, $"{unheard} of {ids.Count} jobs had no webhook; {twice} had more than one");
        verdict.Expect(listener.Invalid == 0, $"{listener.Invalid} webhooks failed signature verification");
    }

    private static string Hash(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private sealed record AcceptedJob(int Number, string Tenant, Guid Id);
}
