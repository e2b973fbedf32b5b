using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Millrace.Client;

/// <summary>Stores, lists, moves and deletes originals. Paths are not percent-encoded. Thread-safe.</summary>
public sealed partial class OriginalsClient
{
    private const string OriginalsPath = "v1/originals";
    private const string SourcePrefix = "original:///";
    private const int PageSize = 1000;
    private readonly Transport _transport;

    internal OriginalsClient(Transport transport) => (_transport, Trash) = (transport, new(transport));

    /// <summary>The originals that were deleted or replaced, and can be restored.</summary>
    public TrashClient Trash { get; }

    /// <summary>Stores an image under a path, and replaces any original that has the path.</summary>
    public async Task<Original> UploadAsync(
        string path, Stream image, UploadConditions? conditions = null, CancellationToken cancellationToken = default)
    {
        var query = FormatQuery(conditions ?? new());
        var url = GetUrl(path) + (query.Length == 0 ? "" : "?" + query);
        return await PutAsync(_transport, url, image, conditions, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates a URL with which a browser or an app can upload to one path without an API key.</summary>
    public Task<UploadUrl> CreateUploadUrlAsync(
        string path, UploadUrlOptions? options = null, CancellationToken cancellationToken = default)
    {
        var given = options ?? new();
        var body = new SignUploadDto(
            path, (long?)given.Lifetime?.TotalSeconds, given.BytesMax, options?.Overwrite, given.SingleUse,
            given.Formats, given.PixelsMax, given.RemoveLocation, given.BaseUrl?.AbsoluteUri, given.Webhook,
            given.Context, given.Prepare);
        return _transport.GetJsonAsync(
            () => ClientJson.CreatePost($"{OriginalsPath}:sign-upload", body, ClientJson.Default.SignUploadDto),
            ClientJson.Default.UploadUrl, isRepeatable: true, cancellationToken);
    }

    /// <summary>Uploads an image to a signed URL, which can be on another host. The API key is not sent.</summary>
    public Task<Original> UploadToUrlAsync(Uri url, Stream image, CancellationToken cancellationToken = default) =>
        PutAsync(_transport.ForSignedUrl(url), url.AbsoluteUri, image, null, cancellationToken);

    /// <summary>Stores the image that the server fetches from one of the tenant's allowed sources.</summary>
    public Task<Original> UploadFromUrlAsync(
        string path, Uri url, CopyOptions? options = null, CancellationToken cancellationToken = default) =>
        PostAsync("copy", url.Scheme is "http" or "https" ? url.AbsoluteUri : url.OriginalString,
            path, options, cancellationToken);

    /// <summary>Copies an original on the server.</summary>
    public Task<Original> CopyAsync(
        string from, string to, CopyOptions? options = null, CancellationToken cancellationToken = default) =>
        PostAsync("copy", SourcePrefix + from, to, options, cancellationToken);

    /// <summary>Renames an original atomically. The URLs of its old path stop working.</summary>
    public Task<Original> MoveAsync(
        string from, string to, bool overwrite = false, CancellationToken cancellationToken = default) =>
        PostAsync("move", SourcePrefix + from, to, new() { Overwrite = overwrite }, cancellationToken);

    /// <summary>Sets the point that crops keep in view unless they name a gravity or a rectangle.</summary>
    /// <param name="path">The path of the original.</param>
    /// <param name="point">The point, or null to remove it. Uploading different bytes also removes it.</param>
    /// <param name="ifMatch">The <see cref="Original.ETag"/> that the original must still have, or null.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<Original> SetFocalPointAsync(
        string path, FocalPoint? point, string? ifMatch = null, CancellationToken cancellationToken = default) =>
        _transport.GetJsonAsync(() =>
        {
            var request = ClientJson.CreatePost(
                $"{OriginalsPath}:set-focal-point", new(path, point), ClientJson.Default.SetFocalPointDto);
            if (ifMatch is not null) request.Headers.Add("If-Match", ifMatch);
            return request;
        }, ClientJson.Default.Original, isRepeatable: true, cancellationToken);

    /// <summary>Caches the results of an original's image URLs, and returns when all are finished.</summary>
    /// <param name="path">The path of the original.</param>
    /// <param name="prepare">The options of up to 16 image URLs, such as <c>w:800/f:webp</c>.</param>
    /// <param name="dryRun">Whether to only count the conversions. A result that is cached needs none.</param>
    /// <param name="cancellationToken">Stops waiting. A repeated call uses the conversions that have started.</param>
    public async Task<Preparation> PrepareAsync(
        string path, IReadOnlyList<string> prepare, bool dryRun = false, CancellationToken cancellationToken = default)
    {
        var body = new PrepareDto(path, prepare, dryRun);
        for (var conversions = 0; ;)
        {
            var step = await _transport.GetJsonAsync(
                () => ClientJson.CreatePost($"{OriginalsPath}:prepare", body, ClientJson.Default.PrepareDto),
                ClientJson.Default.PreparationDto, isRepeatable: true, cancellationToken).ConfigureAwait(false);
            conversions += step.Conversions;
            if (step.Done) return new(conversions, step.Prepared);
        }
    }

    /// <summary>Returns the original that has a path, or null if there is none.</summary>
    public async Task<Original?> FindAsync(string path, CancellationToken cancellationToken = default)
    {
        // A path sorts before every longer path that starts with it.
        var page = await GetPageAsync(path, null, 1, null, cancellationToken).ConfigureAwait(false);
        return page.Originals.FirstOrDefault(original => original.Path == path);
    }

    /// <summary>Returns the current history, or null if there is none, as for a tenant without originals.</summary>
    public async Task<OriginalsHistory?> GetHistoryAsync(CancellationToken cancellationToken = default)
    {
        var page = await GetPageAsync("", null, 1, null, cancellationToken).ConfigureAwait(false);
        return page is { Tenant: { } tenant, HistoryId: { } id } ? new(tenant, id) : null;
    }

    /// <summary>Lists the originals whose paths start with a prefix, in path order. Requests pages as needed.</summary>
    public IAsyncEnumerable<Original> ListAsync(string prefix = "", CancellationToken cancellationToken = default) =>
        ListModifiedAsync(prefix, since: null, until: null, cancellationToken);

    /// <summary>Lists the originals whose paths start with a prefix, and that were last modified in a period.</summary>
    public async IAsyncEnumerable<Original> ListModifiedAsync(
        string prefix, DateTimeOffset? since = null, DateTimeOffset? until = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var filter = QueryString.Create(
            ("since", QueryString.FormatTime(since)), ("until", QueryString.FormatTime(until)));
        await foreach (var page in GetPagesAsync(prefix, filter, cancellationToken).ConfigureAwait(false))
        {
            foreach (var original in page.Originals) yield return original;
        }
    }

    /// <summary>Lists the originals and folders that are directly in a folder, in path order.</summary>
    /// <param name="folder">A path such as <c>shoes/</c>, or an empty string for the root.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async IAsyncEnumerable<FolderEntry> ListFolderAsync(
        string folder = "", [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var prefix = folder.Length == 0 || folder.EndsWith('/') ? folder : folder + "/";
        await foreach (var page in GetPagesAsync(prefix, "delimiter=%2F", cancellationToken).ConfigureAwait(false))
        {
            var entries = page.Originals.Select(original => new FolderEntry(original.Path, original))
                .Concat((page.Folders ?? []).Select(path => new FolderEntry(path, null)));
            foreach (var entry in entries.OrderBy(entry => entry.Path, StringComparer.Ordinal)) yield return entry;
        }
    }

    /// <summary>Downloads an original as it was uploaded.</summary>
    public Task<byte[]> DownloadAsync(string path, CancellationToken cancellationToken = default) =>
        _transport.GetBytesAsync(GetUrl(path), cancellationToken);

    /// <summary>Moves an original to the trash. Fails with <c>original-not-found</c> if there is none.</summary>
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

    /// <summary>
    /// Moves all originals whose paths start with a prefix, such as <c>shoes/</c>, to the trash, and returns their
    /// number. The deletion is not atomic, and the number is too low if a response was lost.
    /// </summary>
    public async Task<long> DeletePrefixAsync(string prefix, CancellationToken cancellationToken = default)
    {
        for (var deleted = 0L; ;)
        {
            var step = await _transport.GetJsonAsync(
                () =>
                    ClientJson.CreatePost($"{OriginalsPath}:delete-prefix", new(prefix), ClientJson.Default.PrefixDto),
                ClientJson.Default.DeletionDto, isRepeatable: true, cancellationToken).ConfigureAwait(false);
            deleted += step.Deleted;
            if (!step.More) return deleted;
        }
    }

    /// <summary>
    /// Permanently removes an original, with its trash, cached results, jobs, events and unfinished uploads, and
    /// disables its upload URLs. Returns when the erasure is complete. After a failure, call the method again.
    /// </summary>
    public Task<Erasure> EraseAsync(
        string path, EraseOptions? options = null, CancellationToken cancellationToken = default) =>
        EraseAsync(path, prefix: null, options, cancellationToken);

    /// <summary>Erases every path in a folder. The prefix must end in a slash, as in <c>sellers/42/</c>.</summary>
    public Task<Erasure> ErasePrefixAsync(
        string prefix, EraseOptions? options = null, CancellationToken cancellationToken = default) =>
        EraseAsync(path: null, prefix, options, cancellationToken);

    private Task<Erasure> EraseAsync(
        string? path, string? prefix, EraseOptions? options, CancellationToken cancellationToken) =>
        ErasureRequest.RunAsync(
            _transport,
            cursor => ClientJson.CreatePost(
                $"{OriginalsPath}:erase", new(path, prefix, options?.DryRun, cursor), ClientJson.Default.EraseDto),
            options?.OnWait, cancellationToken);

    private Task<Original> PostAsync(
        string action, string source, string path, CopyOptions? options, CancellationToken cancellationToken)
    {
        var body = new CopyDto(
            source, path, options?.Overwrite == true, options?.RemoveLocation == true ? true : null,
            options?.AllowUndecodable == true ? true : null);
        var key = RandomNumberGenerator.GetHexString(32);
        return _transport.GetJsonAsync(() =>
        {
            var request = ClientJson.CreatePost($"{OriginalsPath}:{action}", body, ClientJson.Default.CopyDto);
            request.Headers.Add("Idempotency-Key", key);
            return request;
        }, ClientJson.Default.Original, isRepeatable: true, cancellationToken);
    }

    private static string FormatQuery(UploadConditions upload) => QueryString.Create(
        ("removeLocation", upload.RemoveLocation ? "true" : null),
        ("allowUndecodable", upload.AllowUndecodable ? "true" : null),
        ("webhook", upload.Webhook),
        ("context", upload.Context?.ToJsonString()),
        ("prepare", upload.Prepare is { Count: > 0 } entries ? string.Join(',', entries) : null));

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

    private async IAsyncEnumerable<OriginalPageDto> GetPagesAsync(
        string prefix, string filter, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? cursor = null;
        do
        {
            var page = await GetPageAsync(prefix, filter, PageSize, cursor, cancellationToken).ConfigureAwait(false);
            yield return page;
            cursor = page.Next;
        }
        while (cursor is not null);
    }

    private Task<OriginalPageDto> GetPageAsync(
        string prefix, string? filter, int limit, string? cursor, CancellationToken cancellationToken)
    {
        var query = QueryString.Join(
            QueryString.Create(("prefix", prefix)), filter, QueryString.Create(("limit", limit), ("cursor", cursor)));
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
