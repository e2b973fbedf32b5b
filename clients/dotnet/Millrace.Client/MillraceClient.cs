namespace Millrace.Client;

/// <summary>A client for the Millrace HTTP API. Thread-safe.</summary>
/// <remarks>
/// Every method throws <see cref="MillraceException"/> for an error response, <see cref="HttpRequestException"/> for a
/// network failure and <see cref="TaskCanceledException"/> for a timeout, after any retries. Streams are read from
/// their current position and are not disposed.
/// </remarks>
public sealed class MillraceClient
{
    private static readonly HttpClient SharedHttp = new(CreateHandler());
    private readonly Transport _transport;

    /// <summary>Creates a client.</summary>
    /// <param name="options">The server's URL, the API key and the retry limits.</param>
    /// <param name="httpClient">
    /// The client to send requests with, or null for a shared connection pool. Its handler must not follow redirects,
    /// because a handler removes the API key when it does. Its timeout applies to each attempt.
    /// </param>
    /// <param name="timeProvider">The clock for retry delays, or null for the system clock.</param>
    public MillraceClient(MillraceOptions options, HttpClient? httpClient = null, TimeProvider? timeProvider = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        _transport = new Transport(options, httpClient ?? SharedHttp, timeProvider ?? TimeProvider.System);
        Jobs = new JobsClient(_transport);
        Originals = new OriginalsClient(_transport);
    }

    /// <summary>Stored originals. The API key needs the <c>jobs</c> scope.</summary>
    public OriginalsClient Originals { get; }

    /// <summary>Background conversions. The API key needs the <c>jobs</c> scope.</summary>
    public JobsClient Jobs { get; }

    /// <summary>Converts an image and returns the result. The API key needs the <c>convert</c> scope.</summary>
    public async Task<ConvertedImage> ConvertAsync(
        Stream image, ImageTransform transform, CancellationToken cancellationToken = default)
    {
        var body = await ImageBody.FromAsync(image, cancellationToken).ConfigureAwait(false);
        using var response = await _transport.SendAsync(
            () => body.CreateRequest(HttpMethod.Post, $"v1/images:convert?{transform}"), isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
        var type = response.Content.Headers.ContentType?.MediaType ?? "";
        if (!type.StartsWith("image/", StringComparison.Ordinal))
        {
            throw new MillraceException(
                "The response is not an image. Check that the URL points to a Millrace server.", response.StatusCode);
        }
        return new ConvertedImage
        {
            Content = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false),
            ContentType = type,
            ETag = response.Headers.ETag?.ToString(),
            Warnings = response.Headers.TryGetValues("Millrace-Warning", out var codes)
                ? string.Join(", ", codes)
                : null,
        };
    }

    /// <summary>Describes an image, which is billed as a conversion. Needs the <c>convert</c> scope.</summary>
    /// <param name="image">The image file.</param>
    /// <param name="parts">The metadata options as a query string, such as <c>thumbhash=1&amp;palette=5</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public async Task<ImageInfo> InfoAsync(
        Stream image, string? parts = null, CancellationToken cancellationToken = default)
    {
        var body = await ImageBody.FromAsync(image, cancellationToken).ConfigureAwait(false);
        return await InfoAsync(() => body.CreateRequest(HttpMethod.Post, $"v1/images:info?{parts}"), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Describes a source such as <c>original:///photo.jpg</c>, which is billed as a conversion.</summary>
    /// <param name="source">A stored original, or one of the tenant's allowed sources.</param>
    /// <param name="parts">The metadata options as a query string, such as <c>thumbhash=1&amp;palette=5</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<ImageInfo> InfoAsync(string source, string? parts = null, CancellationToken cancellationToken = default)
    {
        var query = QueryString.Join(QueryString.Create(("source", source)), parts);
        return InfoAsync(() => new(HttpMethod.Get, $"v1/sources:info?{query}"), cancellationToken);
    }

    /// <summary>Sends any request with the API key, and follows a redirect to another region.</summary>
    /// <remarks>
    /// A request is always retried if it had no effect, as after status 429 or a failure to connect. After other
    /// transient failures, only these requests are retried: GET, HEAD, unconditional PUT and DELETE, and requests with
    /// an <c>Idempotency-Key</c> header.
    /// </remarks>
    /// <param name="createRequest">
    /// Creates the request for each attempt, with a URL that is relative to <see cref="MillraceOptions.BaseUrl"/>.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation. The server might still process the request.</param>
    /// <returns>A buffered response with status 2xx or 304, which the caller must dispose.</returns>
    public Task<HttpResponseMessage> SendAsync(
        Func<HttpRequestMessage> createRequest, CancellationToken cancellationToken = default) =>
        _transport.SendAsync(createRequest, isRepeatable: false, cancellationToken);

    private async Task<ImageInfo> InfoAsync(Func<HttpRequestMessage> createRequest, CancellationToken cancellationToken)
    {
        var metadata = await _transport.GetJsonAsync(
            createRequest, ClientJson.Default.JsonObject, isRepeatable: true, cancellationToken).ConfigureAwait(false);
        return new(metadata);
    }

    // The connection lifetime lets a long-lived client notice DNS changes.
    internal static SocketsHttpHandler CreateHandler() =>
        new() { AllowAutoRedirect = false, UseCookies = false, PooledConnectionLifetime = TimeSpan.FromMinutes(2) };
}
