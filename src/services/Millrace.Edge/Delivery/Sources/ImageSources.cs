using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Checks a source against its owner's policy and fetches it over HTTP or from one of the operator's stores. A fetch
/// uses neither a kernel nor an admission slot. Thread-safe.
/// </summary>
internal sealed partial class ImageSources(
    WebSources web, IEnumerable<ISourceStore> stores, IOptions<SourceOptions> options, TimeProvider time,
    ILogger<ImageSources> log)
{
    private static readonly FileExtensionContentTypeProvider Types = new();

    private readonly ISourceStore[] _stores = [.. stores];
    private readonly SourceAllowList _allowed = options.Value.CreateAllowList();
    private readonly string[] _denied = [.. options.Value.DeniedBuckets.Select(bucket => bucket + "/")];
    private readonly FairLimiter _limiter = new(options.Value.BytesMax);

    public ByteReservation CreateReservation(string tenant, ImageLimits limits) => new(_limiter, tenant, limits);

    /// <summary>Checks whether the request's policy allows its source.</summary>
    public bool IsSourceAllowed(SourceRequest request) => WebUrl.IsWeb(request.Source)
        ? Uri.TryCreate(WebUrl.Escape(request.Source), UriKind.Absolute, out var url)
            && IsAllowed(request, url)
        : IsOwnOriginal(request) || FindStore(request) is not null;

    /// <summary>
    /// Returns whether a local file or a stored original is unchanged, without opening it. Otherwise returns false.
    /// </summary>
    public bool IsUnchanged(SourceRequest request, SourceVersion known) => known.Tag is { } tag
        && FindStore(request) is var (store, _) && store.IsUnchanged(request.Source[store.Scheme.Length..], tag);

    /// <summary>Fetches a source within <see cref="SourceOptions.Timeout"/>.</summary>
    /// <param name="gone">Signals that no client is waiting for the result.</param>
    /// <exception cref="OperationCanceledException"><paramref name="gone"/> was canceled.</exception>
    public async Task<SourceFetchResult> FetchAsync(SourceRequest request, SourceRead read, CancellationToken gone)
    {
        if (IsUnchanged(request, read.Known))
            return new SourceFetchResult.NotModified(read.Known with { SaidAt = time.GetUtcNow() });
        var limit = options.Value.Timeout;
        using var timeout = new CancellationTokenSource(limit, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, gone);
        try
        {
            return await ReadAsync(request, read, gone, linked.Token);
        }
        catch (OperationCanceledException) when (!gone.IsCancellationRequested)
        {
            return new SourceFetchResult.Failed(
                SourceProblems.TimedOut($"The source image was not received within {limit.TotalSeconds:0.###} s."),
                SourceFailure.Unavailable);
        }
    }

    /// <summary>Reads a source. The caller must limit the time.</summary>
    /// <param name="gone">Signals that no client is waiting, which is not a failure of the source.</param>
    /// <param name="cancellationToken">Signals <paramref name="gone"/> or the timeout.</param>
    public async Task<SourceFetchResult> ReadAsync(
        SourceRequest request, SourceRead read, CancellationToken gone, CancellationToken cancellationToken)
    {
        Func<SourceRead, Task<SourceFetchResult>> fetch;
        if (WebUrl.IsWeb(request.Source))
            fetch = next => web.FetchAsync(request, url => IsAllowed(request, url), next, gone, cancellationToken);
        else if (FindStore(request) is var (store, folder))
            fetch = next => OpenAsync(store, request.Source[store.Scheme.Length..], folder, next, cancellationToken);
        else
            return new SourceFetchResult.Failed(SourceProblems.NotAllowed(), SourceFailure.Rejected);
        return await VideoDownload.FetchAsync(request.Source, read, fetch, cancellationToken);
    }

    /// <summary>Checks whether the request's policy allows a URL, which may be the target of a redirect.</summary>
    public bool IsAllowed(SourceRequest request, Uri url)
    {
        if (request.Policy.Restriction?.Allows(url) == false) return false;
        if (request.Policy is { IsServer: true, IsForApi: false }) return _allowed.Allows(url);
        return request.Policy.Sources.Any(source => source.Matches(url));
    }

    // Owners need no permission for their own originals, but a dialect's list of sources still applies.
    private static bool IsOwnOriginal(SourceRequest request) =>
        OriginalPath.IsSource(request.Source) && request.Policy.Restriction?.Allows(request.Source) != false;

    // Also returns the directory to which the read is confined, which is empty for the whole store.
    private (ISourceStore Store, string Folder)? FindStore(SourceRequest request)
    {
        if (request.Original is { } original) return (original, "");
        var store = Array.Find(_stores, each => request.Source.StartsWith(each.Scheme, StringComparison.Ordinal));
        if (store is null || IsDenied(request.Source)) return null;
        if (request.Policy.Restriction?.Allows(request.Source) == false) return null;
        if (request.Policy.IsServer) return _allowed.Allows(request.Source) ? (store, "") : null;
        return SourceDirectories.Find(request.Policy.Directories, request.Source) is { } folder
            ? (store, folder[store.Scheme.Length..])
            : null;
    }

    // Case is ignored, because a bucket name can become part of a host name.
    private bool IsDenied(string source) =>
        _denied.Length > 0 && _denied.Any(bucket => source.StartsWith(bucket, StringComparison.OrdinalIgnoreCase));

    private async Task<SourceFetchResult> OpenAsync(
        ISourceStore store, string path, string folder, SourceRead read, CancellationToken cancellationToken)
    {
        try
        {
            await using var found = read.Range is { } range
                ? await store.OpenRangeAsync(path, folder, range, cancellationToken)
                : await store.OpenAsync(path, folder, read.Known.Tag, cancellationToken);
            if (found is null) return new SourceFetchResult.Failed(SourceProblems.NotFound(), SourceFailure.Gone);
            var version = SourceVersionReader.Read(found, time.GetUtcNow());
            if (version.Tag is not null && version.Tag == read.Known.Tag)
                return new SourceFetchResult.NotModified(SourceVersionReader.Refresh(read.Known, version));
            return await ReadBodyAsync(found, read, version with { MediaType = GetMediaType(path) }, cancellationToken);
        }
        catch (Exception exception) when (exception is IOException || ContentDecoder.IsFailure(exception))
        {
            LogUnreadable(store.Scheme, exception.Message);
            var isOwn = store.IsLocal || store is ResolvedOriginal;
            var problem = OriginalProblems.FromLastingFailure(exception) ?? SourceProblems.Unreadable(isOwn);
            return new SourceFetchResult.Failed(problem, SourceFailure.Unavailable);
        }
    }

    private static async Task<SourceFetchResult> ReadBodyAsync(
        SourceFile found, SourceRead read, SourceVersion version, CancellationToken cancellationToken)
    {
        if (read.Range is not null)
            return await read.ReadRangeAsync(found.Content, found.Length, version, cancellationToken);
        await using var decoder = ContentDecoder.Create(found.Content, found.ContentEncoding?.Split(',') ?? []);
        return await read.ReadBodyAsync(
            decoder ?? found.Content, decoder is null ? found.Length : null, version, cancellationToken);
    }

    // The type is derived from the file extension. Only image types are trusted.
    private static string? GetMediaType(string path) =>
        Types.TryGetContentType(path, out var type) && type.StartsWith("image/", StringComparison.Ordinal)
            ? type
            : null;

    [LoggerMessage(3100, LogLevel.Warning, "Cannot read a source image from {Store}: {Reason}")]
    private partial void LogUnreadable(string store, string reason);
}
