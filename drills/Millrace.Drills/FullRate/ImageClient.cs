using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using Millrace.Harness.Running;

namespace Millrace.Drills.FullRate;

/// <summary>The outcome of a request for an image.</summary>
/// <param name="Error">Null if the response was correct.</param>
internal readonly record struct ImageOutcome(bool IsHit, string? Error);

/// <summary>Requests images, has them checked, and counts what each tenant has received. Thread-safe.</summary>
internal sealed class ImageClient(int tenants, ImageJudge judge) : IDisposable
{
    private const int ConnectionsPerEdge = 512;
    private const int ImageBytesMax = 1 << 20;

    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly string[] _targets = [.. Enumerable.Range(0, tenants).Select(tenant => TenantImages.Sign(tenant))];

    private readonly HttpMessageInvoker _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        ActivityHeadersPropagator = null,
        MaxConnectionsPerServer = ConnectionsPerEdge,
    });

    /// <summary>The number of images that each tenant has received.</summary>
    public long[] Images { get; } = new long[tenants];

    /// <summary>The bytes of the images that were converted, because those of cache hits are free.</summary>
    public long[] Bytes { get; } = new long[tenants];

    /// <summary>The tenant of each request whose connection failed. It may or may not be billed.</summary>
    public ConcurrentQueue<int> Interrupted { get; } = [];

    /// <summary>Requests a tenant's small image, or another target that is not checked.</summary>
    public async Task<ImageOutcome> GetAsync(RoleProcess edge, int tenant, string? target = null)
    {
        var url = new Uri(edge.Start.Address.OriginalString + (target ?? _targets[tenant]), Verbatim);
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        var sentAt = TimeProvider.System.GetTimestamp();
        try
        {
            using var response = await _http.SendAsync(request, CancellationToken.None);
            return response.StatusCode == HttpStatusCode.OK
                ? await ReadImageAsync(response, tenant, target is null ? sentAt : null)
                : new(IsHit: false, await ExplainAsync(response, tenant, sentAt));
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            Interrupted.Enqueue(tenant);
            return new(IsHit: false, "connection failed");
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<ImageOutcome> ReadImageAsync(HttpResponseMessage response, int tenant, long? sentAt)
    {
        var length = (int)Math.Min(response.Content.Headers.ContentLength!.Value, ImageBytesMax);
        using var buffer = MemoryPool<byte>.Shared.Rent(length);
        var image = buffer.Memory[..length];
        await (await response.Content.ReadAsStreamAsync()).ReadExactlyAsync(image);
        Interlocked.Increment(ref Images[tenant]);
        var status = response.Headers.NonValidated["Cache-Status"].ToString();
        var isHit = status.Contains("hit", StringComparison.Ordinal);
        if (!isHit && !status.Contains("collapsed", StringComparison.Ordinal))
            Interlocked.Add(ref Bytes[tenant], length);
        return new(isHit, sentAt is { } at ? judge.CheckImage(tenant, image.Span, at) : null);
    }

    private async Task<string?> ExplainAsync(HttpResponseMessage response, int tenant, long sentAt)
    {
        var text = await response.Content.ReadAsStringAsync();
        if (response.StatusCode == HttpStatusCode.NotFound) return judge.CheckAbsence(tenant, sentAt);
        var code = text.Split("\"code\":\"").ElementAtOrDefault(1)?.Split('"')[0];
        return $"{(int)response.StatusCode} {code}";
    }
}
