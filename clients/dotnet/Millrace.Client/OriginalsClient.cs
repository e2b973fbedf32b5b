using System.Runtime.CompilerServices;

namespace Millrace.Client;

/// <summary>Stores, lists and deletes originals. Paths are not percent-encoded. Thread-safe.</summary>
public sealed class OriginalsClient
{
    private const string OriginalsPath = "v1/originals";
    private const int PageSize = 1000;
    private readonly Transport _transport;

    internal OriginalsClient(Transport transport) => _transport = transport;

    /// <summary>Stores an image under a path, and replaces any original that has the path.</summary>
    public async Task<Original> UploadAsync(
        string path, Stream image, UploadConditions? conditions = null, CancellationToken cancellationToken = default)
    {
        var url = GetUrl(path);
        var body = await ImageBody.FromAsync(image, cancellationToken).ConfigureAwait(false);
        return await _transport.GetJsonAsync(() =>
        {
            var request = body.CreateRequest(HttpMethod.Put, url);
            if (conditions?.IfMatch is { } match) request.Headers.Add("If-Match", match);
            if (conditions?.IfNoneMatch is { } noneMatch) request.Headers.Add("If-None-Match", noneMatch);
            return request;
        }, ClientJson.Default.Original, isRepeatable: false, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates a URL with which a browser or an app can upload to one path without an API key.</summary>
    public Task<UploadUrl> CreateUploadUrlAsync(
        string path, UploadUrlOptions? options = null, CancellationToken cancellationToken = default)
    {
        var body = new SignUploadDto(
            path, (long?)options?.Lifetime?.TotalSeconds, options?.BytesMax, options?.Overwrite);
        return _transport.GetJsonAsync(
            () => ClientJson.CreatePost($"{OriginalsPath}:sign-upload", body, ClientJson.Default.SignUploadDto),
            ClientJson.Default.UploadUrl, isRepeatable: true, cancellationToken);
    }

    /// <summary>Uploads an image to a signed URL, which can be on another host. The API key is not sent.</summary>
    public async Task<Original> UploadToUrlAsync(Uri url, Stream image, CancellationToken cancellationToken = default)
    {
        var body = await ImageBody.FromAsync(image, cancellationToken).ConfigureAwait(false);
        return await _transport.ForSignedUrl(url).GetJsonAsync(
            () => body.CreateRequest(HttpMethod.Put, url.AbsoluteUri), ClientJson.Default.Original,
            isRepeatable: true, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the original that has a path, or null if there is none.</summary>
    public async Task<Original?> FindAsync(string path, CancellationToken cancellationToken = default)
    {
        // A path sorts before every longer path that starts with it.
        var page = await GetPageAsync(path, 1, null, cancellationToken).ConfigureAwait(false);
        return page.Originals.FirstOrDefault(original => original.Path == path);
    }

    /// <summary>Lists the originals whose paths start with a prefix, in path order. Requests pages as needed.</summary>
    public async IAsyncEnumerable<Original> ListAsync(
        string prefix = "", [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        string? cursor = null;
        do
        {
            var page = await GetPageAsync(prefix, PageSize, cursor, cancellationToken).ConfigureAwait(false);
            foreach (var original in page.Originals) yield return original;
            cursor = page.Next;
        }
        while (cursor is not null);
    }

    /// <summary>Downloads an original as it was uploaded.</summary>
    public Task<byte[]> DownloadAsync(string path, CancellationToken cancellationToken = default) =>
        _transport.GetBytesAsync(GetUrl(path), cancellationToken);

    /// <summary>Deletes an original. Fails with the code <c>original-not-found</c> if there is none.</summary>
    public async Task DeleteAsync(string path, CancellationToken cancellationToken = default)
    {
        var url = GetUrl(path);
        using var response = await _transport.SendAsync(
            () => new(HttpMethod.Delete, url), isRepeatable: true, cancellationToken).ConfigureAwait(false);
    }

    private Task<OriginalPageDto> GetPageAsync(
        string prefix, int limit, string? cursor, CancellationToken cancellationToken)
    {
        var query = QueryString.Create(("prefix", prefix), ("limit", limit), ("cursor", cursor));
        return _transport.GetJsonAsync(
            () => new(HttpMethod.Get, $"{OriginalsPath}?{query}"), ClientJson.Default.OriginalPageDto,
            isRepeatable: true, cancellationToken);
    }

    // The server cannot reject these segments, because URL normalization would turn them into another path or route.
    private static string GetUrl(string path)
    {
        var segments = path.Split('/');
        return segments.Any(segment => segment is "" or "." or "..")
            ? throw new ArgumentException($"The path '{path}' must have no empty, '.' or '..' segment.", nameof(path))
            : $"{OriginalsPath}/{string.Join('/', segments.Select(Uri.EscapeDataString))}";
    }
}
