using System.Collections.Concurrent;
using System.Globalization;
using Millrace.Region.Load;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Generates load for many tenants, with one durable job for every four interactive conversions. Each tenant counts the
/// results that it receives.
/// </summary>
internal sealed class BillingLoad(CheckContext context, IReadOnlyList<MeteredTenant> tenants) : IDisposable
{
    private const int Concurrency = 6;
    private const int Turn = 5;
    private const string Query = "width=160&format=jpeg";
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan EndLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Balancer _balancer = new(() => context.EdgeAddresses, TimeSpan.FromSeconds(30), context.Time);
    private readonly ConcurrentBag<(MeteredTenant Tenant, Guid Job, int Bytes)> _jobs = [];
    private readonly JobClient _client = new(
        () => context.EdgeAddresses, RequestTimeout, context.Time,
        tenants.ToDictionary(each => each.Id, each => each.Key)
            .GetValueOrDefault!);

    /// <summary>Responses to the interactive requests.</summary>
    public ConcurrentBag<ClientResponse> Responses { get; } = [];

    /// <summary>Number of accepted durable jobs.</summary>
    public int Jobs => _jobs.Count;

    /// <summary>Sends load for the given duration and then waits for every job to finish.</summary>
    /// <exception cref="TimeoutException">A request or job took too long.</exception>
    public async Task RunAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, Concurrency).Select(_ => WorkAsync()));
        foreach (var job in _jobs) await WaitForJobAsync(job.Tenant, job.Job, job.Bytes, cancellationToken);

        async Task WorkAsync()
        {
            while (context.Time.GetElapsedTime(start) < time)
                await SendAsync(Interlocked.Increment(ref next), cancellationToken);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _balancer.Dispose();
        _client.Dispose();
    }

    private Task SendAsync(int number, CancellationToken cancellationToken)
    {
        var (tenant, image) = (tenants[number / Turn % tenants.Count], context.Photos[number]);
        return number % Turn == 0
            ? SubmitAsync(tenant, image, number, cancellationToken)
            : ConvertAsync(tenant, image, cancellationToken);
    }

    private async Task ConvertAsync(MeteredTenant tenant, byte[] image, CancellationToken cancellationToken)
    {
        var answer = await _balancer.ConvertAsync(image, Query, tenant.Id, cancellationToken, tenant.Key);
        Responses.Add(answer);
        if (answer.IsConverted) tenant.Count.AddReceived(image.Length, answer.Bytes);
        else if (answer is { Status: 0, Code: not "unreachable" }) tenant.Count.AddUncertain(image.Length);
    }

    private async Task SubmitAsync(
        MeteredTenant tenant, byte[] image, int number, CancellationToken cancellationToken)
    {
        var key = number.ToString(CultureInfo.InvariantCulture);
        var job = await _client.SubmitAsync(image, Query, tenant.Id, key, cancellationToken);
        _jobs.Add((tenant, job, image.Length));
    }

    private async Task WaitForJobAsync(MeteredTenant tenant, Guid job, int bytes, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        while (true)
        {
            using (var look = await _client.GetStatusAsync(job, tenant.Id, cancellationToken))
            {
                var state = look.RootElement.GetProperty("state").GetString();
                if (state is "succeeded") break;
                if (state is not ("accepted" or "working"))
                    throw new InvalidOperationException($"Job {job} finished in the state '{state}'.");
            }
            if (context.Time.GetElapsedTime(start) > EndLimit)
                throw new TimeoutException($"Job {job} did not finish in time.");
            await Task.Delay(PollInterval, context.Time, cancellationToken);
        }
        var result = await _client.FetchAsync($"/v1/jobs/{job}/result", tenant.Id, cancellationToken);
        tenant.Count.AddReceived(bytes, result.Length);
    }
}
