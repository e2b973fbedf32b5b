using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Millrace.Client;

/// <summary>Stores, lists and deletes originals. Paths are not percent-encoded. Thread-safe.</summary>
public sealed partial class OriginalsClient
{
    private const string OriginalsPath = "v1/originals";
    private const int PageSize = 1000;
    private readonly Transport _transport;

    internal OriginalsClient(Transport transport) => _transport = transport;

    /// <summary>Stores an image under a path, and replaces any original that has the path.</summary>
    public async Task<Original> UploadAsync(
        string path, Stream image, UploadConditions? conditions = null, CancellationToken cancellationToken = default)
    {
        var url = GetUrl(path) + (conditions?.RemoveLocation == true ? "?removeLocation=true" : "");
        return await PutAsync(_transport, url, image, conditions, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates a URL with which a browser or an app can upload to one path without an API key.</summary>
    public Task<UploadUrl> CreateUploadUrlAsync(
        string path, UploadUrlOptions? options = null, CancellationToken cancellationToken = default)
    {
        var body = new SignUploadDto(
            path, (long?)options?.Lifetime?.TotalSeconds, options?.BytesMax, options?.Overwrite, options?.SingleUse,
            options?.Formats, options?.PixelsMax, options?.RemoveLocation);
        return _transport.GetJsonAsync(
            () => ClientJson.CreatePost($"{OriginalsPath}:sign-upload", body, ClientJson.Default.SignUploadDto),
            ClientJson.Default.UploadUrl, isRepeatable: true, cancellationToken);
    }

    /// <summary>Uploads an image to a signed URL, which can be on another host. The API key is not sent.</summary>
    public Task<Original> UploadToUrlAsync(Uri url, Stream image, CancellationToken cancellationToken = default) =>
        PutAsync(_transport.ForSignedUrl(url), url.AbsoluteUri, image, null, cancellationToken);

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

        // The condition prevents a retry from deleting a newer upload.
        var etag = await GetETagAsync(url, cancellationToken).ConfigureAwait(false);
        try
        {
            await DeleteIfAsync(url, "If-Match", etag, cancellationToken).ConfigureAwait(false);
        }
        catch (MillraceException exception) when (exception.Code == "precondition-failed")
        {
            // The version that existed when this call began is gone.
        }
    }

    private static async Task<Original> PutAsync(
        Transport transport, string url, Stream image, UploadConditions? conditions,
        CancellationToken cancellationToken)
    {
        var body = await ImageBody.FromAsync(image, cancellationToken).ConfigureAwait(false);
        var key = RandomNumberGenerator.GetHexString(32);
        return await transport.GetJsonAsync(() =>
        {
            var request = body.CreateRequest(HttpMethod.Put, url);
            request.Headers.Add("Idempotency-Key", key);
            if (conditions?.IfMatch is { } match) request.Headers.Add("If-Match", match);
            if (conditions?.IfNoneMatch is { } noneMatch) request.Headers.Add("If-None-Match", noneMatch);
            return request;
        }, ClientJson.Default.Original, isRepeatable: true, cancellationToken).ConfigureAwait(false);
    }

    private async Task DeleteIfAsync(string url, string header, string value, CancellationToken cancellationToken)
    {
        using var response = await _transport.SendAsync(
            () => new(HttpMethod.Delete, url) { Headers = { { header, value } } }, isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
    }

    private async Task<string> GetETagAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            using var head = await _transport.SendAsync(
                () => new(HttpMethod.Head, url), isRepeatable: true, cancellationToken).ConfigureAwait(false);

            // A proxy that compresses responses can add a prefix or a suffix to the ETag.
            return Sha256().Match($"{head.Headers.ETag}") is { Success: true } hash
                ? $"\"{hash.Value}\""
                : throw new MillraceException("The response has no ETag. Let your proxy forward it.", head.StatusCode);
        }
        catch (MillraceException exception) when ((int)exception.StatusCode is 400 or 401 or 403 or 404)
        {
            // A response to HEAD has no error details. This condition obtains them without deleting anything.
            await DeleteIfAsync(url, "If-None-Match", "*", cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Sha256();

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
