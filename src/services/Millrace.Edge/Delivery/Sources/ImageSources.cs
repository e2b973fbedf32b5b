using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Reads the pictures that URLs name, wherever they stand, if whoever signed may name them. No kernel and no place of
/// the edge is taken for it.
/// </summary>
/// <param name="web">Fetches over HTTP.</param>
/// <param name="stores">The operator's own; of a tenant's URLs, what the operator lets them name.</param>
/// <param name="options">What the server's own URLs may name.</param>
/// <param name="time">Measures how long it takes.</param>
/// <param name="log">Told of stores that cannot be read.</param>
internal sealed partial class ImageSources(
    WebSources web, IEnumerable<IOriginalStore> stores, IOptions<SourceOptions> options, TimeProvider time,
    ILogger<ImageSources> log)
{
    private static readonly FileExtensionContentTypeProvider Types = new();

    private readonly IOriginalStore[] _stores = [.. stores];
    private readonly SourceAllowList _allowed = new(options.Value.Allowed);
    private readonly FairLimiter _limiter = new(options.Value.BytesMax);

    public ByteReservation CreateReservation(string tenant, ImageLimits limits) => new(_limiter, tenant, limits);

    /// <summary>Whether a source may be named, and its URL be fetched.</summary>
    public bool IsSourceAllowed(SourceRequest request) => SourceAllowList.IsWeb(request.Source)
        ? Uri.TryCreate(SourceAllowList.Escape(request.Source), UriKind.Absolute, out var url)
            && IsAllowed(request, url)
        : FindStore(request) is not null;

    /// <summary>Whether a source is known to be as it was without asking for it.</summary>
    public bool IsUnchanged(SourceRequest request, SourceVersion known) => known.Tag is { } tag
        && FindStore(request) is var (store, _) && store.IsUnchanged(request.Source[store.Scheme.Length..], tag);

    /// <summary>Asks for a source.</summary>
    /// <param name="request">Which, and for whom.</param>
    /// <param name="known">What was known of it: if it is still so, its bytes are not read.</param>
    /// <param name="held">Room for its bytes.</param>
    /// <param name="gone">Nobody waits any more.</param>
    /// <exception cref="OperationCanceledException">Nobody waits any more.</exception>
    public async Task<SourceFetchResult> FetchAsync(
        SourceRequest request, SourceVersion known, ByteReservation held, CancellationToken gone)
    {
        if (IsUnchanged(request, known))
            return new SourceFetchResult.NotModified(known with { SaidAt = time.GetUtcNow() });
        var limit = options.Value.Timeout;
        using var timeout = new CancellationTokenSource(limit, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, gone);
        try
        {
            if (SourceAllowList.IsWeb(request.Source))
            {
                var escaped = request with { Source = SourceAllowList.Escape(request.Source) };
                return await web.FetchAsync(escaped, url => IsAllowed(request, url), known, held, gone, linked.Token);
            }
            return FindStore(request) is var (store, folder)
                ? await ReadAsync(store, request.Source[store.Scheme.Length..], folder, known, held, linked.Token)
                : new SourceFetchResult.Failed(SourceProblems.NotAllowed(), SourceFailure.Rejected);
        }
        catch (OperationCanceledException) when (!gone.IsCancellationRequested)
        {
            return new SourceFetchResult.Failed(
                SourceProblems.TimedOut($"The source image was not received within {limit.TotalSeconds:0.###} s."),
                SourceFailure.Unavailable);
        }
    }

    private bool IsAllowed(SourceRequest request, Uri url) =>
        request.Policy.IsServer ? _allowed.Allows(url) : request.Policy.Sources.Any(source => source.Matches(url));

    // And the folder of it that must be kept within; empty: all of the store.
    private (IOriginalStore Store, string Folder)? FindStore(SourceRequest request)
    {
        var store = Array.Find(_stores, each => request.Source.StartsWith(each.Scheme, StringComparison.Ordinal));
        if (store is null) return null;
        if (request.Policy.IsServer) return _allowed.Allows(request.Source) ? (store, "") : null;
        return OriginalDirectories.Find(request.Policy.Directories, request.Source) is { } folder
            ? (store, folder[store.Scheme.Length..])
            : null;
    }

    private async Task<SourceFetchResult> ReadAsync(
        IOriginalStore store, string path, string folder, SourceVersion known, ByteReservation held,
        CancellationToken cancellationToken)
    {
        try
        {
            await using var found = await store.OpenAsync(path, folder, cancellationToken);
            if (found is null) return new SourceFetchResult.Failed(SourceProblems.NotFound(), SourceFailure.Gone);
            var version = new SourceVersion
            {
                Tag = found.Version,
                ModifiedAt = found.ModifiedAt,
                SaidAt = time.GetUtcNow(),
            };
            if (version.Tag is not null && version.Tag == known.Tag) return new SourceFetchResult.NotModified(version);
            await held.WaitAsync(found.Length, cancellationToken);
            var reading = await ImageStreamReader.ReadAsync(found.Content, found.Length, held, cancellationToken);
            return SourceFetchResult.FromBody(
                reading.Upload, reading.Problem, version with { MediaType = GetMediaType(path) });
        }
        catch (IOException exception)
        {
            LogUnreadable(store.Scheme, exception);
            return new SourceFetchResult.Failed(
                SourceProblems.Failed("The source image cannot be read from storage."), SourceFailure.Unavailable);
        }
    }

    // By its name, as web servers do; what is no picture by that is just bytes.
    private static string? GetMediaType(string path) =>
        Types.TryGetContentType(path, out var type) && type.StartsWith("image/", StringComparison.Ordinal)
            ? type
            : null;

    [LoggerMessage(3100, LogLevel.Warning, "Cannot read a source image from {Store}")]
    private partial void LogUnreadable(string store, Exception exception);
}
