using System.Globalization;
using System.Security.Cryptography;
using Millrace.Drills.History;
using Millrace.Harness.Load;

namespace Millrace.Drills.Loading;

/// <summary>Requests images by URL and records the start and end of each request in the history.</summary>
internal sealed class ImageUrlRequests(ApiClient client, HistoryRecorder history, CancellationToken cancellationToken)
{
    private int _processes;

    /// <summary>Requests one image.</summary>
    /// <param name="picture">The path after <c>/unsafe/</c>.</param>
    /// <param name="operation">The operation name in the history.</param>
    /// <param name="image">The source, and a name that all URLs with the same result share.</param>
    public async Task GetAsync(Caller caller, string picture, string operation, TestImage? image = null)
    {
        var number = Interlocked.Increment(ref _processes).ToString(CultureInfo.InvariantCulture);
        var entry = new HistoryEntry
        {
            Process = $"{operation}-url-{number}",
            F = operation,
            Key = picture,
            Tenant = caller.Tenant,
            Image = image?.Name ?? picture,
            BytesIn = image?.Bytes.Length ?? 0,
        };
        history.Append(entry);
        var reply = await client.SendAsync(
            HttpMethod.Get, $"/t/{caller.Tenant}/unsafe/{picture}", caller.Key, null, null, cancellationToken);
        history.Append(reply.ToEntry(entry) with
        {
            Sha256 = reply.Status == 200 ? Convert.ToHexStringLower(SHA256.HashData(reply.Body)) : "",
            BytesOut = reply.Status == 200 ? reply.Body.Length : 0,
            CacheHits = reply.IsCacheHit ? 1 : 0,
        });
    }
}
