using System.Collections.Concurrent;
using System.Net.Http.Headers;
using Millrace.Harness.Bills;
using Millrace.Harness.Load;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>
/// Sends requests without retries or redirects. Counts each tenant's results, and verifies the region that every
/// response names. Thread-safe.
/// </summary>
internal sealed class RegionalClient(Installation installation, byte[] photo, CancellationToken cancellationToken)
    : IDisposable
{
    private const string Transform = "?width=100&format=jpeg";

    private readonly ApiClient _client = new(timeout: TimeSpan.FromSeconds(30));
    private readonly ConcurrentDictionary<(string Tenant, string Region), BilledUsage> _received = [];
    private int _responses;
    private int _mislabeled;

    /// <summary>Number of responses from edges.</summary>
    public int Responses => Volatile.Read(ref _responses);

    /// <summary>Number of responses whose Millrace-Region header was missing or wrong.</summary>
    public int Mislabeled => Volatile.Read(ref _mislabeled);

    /// <summary>Returns what a tenant has received from a region so far.</summary>
    public BilledUsage GetReceived(Account account, DataPlane region) =>
        _received.GetValueOrDefault((account.Tenant, region.Name));

    /// <summary>Converts the photo and counts the result.</summary>
    public async Task<Reply> ConvertAsync(Uri edge, Account account)
    {
        var reply = await SendAsync(new Uri(edge, "/v1/images:convert" + Transform), account.Key, photo);
        if (reply.Status == 200) Count(account, edge, reply);
        return reply;
    }

    /// <summary>
    /// Sends an upload without an image, which is not billed. Status 400 means that the key and the rate were accepted.
    /// </summary>
    public Task<Reply> ProbeAsync(Uri edge, string key) =>
        SendAsync(new Uri(edge, "/v1/images:convert" + Transform), key, []);

    /// <summary>Submits the photo as a durable job.</summary>
    public Task<Reply> SubmitJobAsync(Uri edge, Account account) =>
        SendAsync(new Uri(edge, "/v1/jobs" + Transform), account.Key, photo);

    /// <summary>Waits for a job, and downloads and counts its result.</summary>
    public async Task<Reply> DownloadJobAsync(Uri job, Account account)
    {
        var reply = await SendAsync(job, account.Key);
        if (reply is not { Status: 303, Location: { } result }) return reply;
        reply = await SendAsync(new Uri(job, result), account.Key);
        if (reply.Status == 200) Count(account, job, reply);
        return reply;
    }

    /// <summary>Sends a POST request if there is a body, and a GET request otherwise.</summary>
    public async Task<Reply> SendAsync(Uri url, string key, byte[]? body = null, string? mediaType = null)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, url);
        if (body is null) request.Headers.Add("Prefer", "wait=20");
        else request.Content = new ByteArrayContent(body);
        if (mediaType is not null) request.Content!.Headers.ContentType = new MediaTypeHeaderValue(mediaType);
        return await SendAsync(request, key);
    }

    public async Task<Reply> PutAsync(Uri url, string key, byte[] body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, url) { Content = new ByteArrayContent(body) };
        return await SendAsync(request, key);
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    private async Task<Reply> SendAsync(HttpRequestMessage request, string key)
    {
        var url = request.RequestUri!;
        var reply = await _client.SendAsync(request, key, cancellationToken);
        if (reply.Status == 0) throw new HttpRequestException($"{url} did not respond: {reply.Code}");
        if (FindRegion(url) is { } region)
        {
            Interlocked.Increment(ref _responses);
            if (reply.Region != region) Interlocked.Increment(ref _mislabeled);
        }
        return reply;
    }

    private string? FindRegion(Uri url) =>
        installation.Regions.FirstOrDefault(region => region.Host.Address == url.Host)?.Name;

    private void Count(Account account, Uri edge, Reply reply)
    {
        var usage = new BilledUsage(1, photo.Length, reply.Body.Length);
        _received.AddOrUpdate((account.Tenant, FindRegion(edge)!), usage, (_, before) => before + usage);
    }
}

/// <summary>A tenant ID and one of the tenant's API keys.</summary>
internal sealed record Account(string Tenant, string Key);
