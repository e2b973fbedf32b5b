using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Client;

/// <summary>Sends requests with authentication, region redirects and retries. Thread-safe.</summary>
internal sealed class Transport(MillraceOptions options, HttpClient http, TimeProvider time)
{
    // The server closes the connection when it rejects a larger body, which could discard the error response.
    private const long ExpectContinueBytes = 1 << 20;

    private readonly string? _apiKey = options.ApiKey?.Trim();
    private readonly RetryPolicy _retries = new(options.MaxRetries, options.RetryTimeout);

    public Uri BaseUrl { get; } = MillraceOptions.RequireBaseUrl(options.BaseUrl);

    public TimeProvider Time => time;

    /// <summary>Returns a transport that has no API key, for the server of a signed URL.</summary>
    public Transport ForSignedUrl(Uri url) => new(
        new() { BaseUrl = url, MaxRetries = _retries.MaxRetries, RetryTimeout = _retries.Timeout }, http, time);

    /// <param name="isRepeatable">True if a repeat is safe. If false, the method and the headers decide.</param>
    public async Task<HttpResponseMessage> SendAsync(
        Func<HttpRequestMessage> createRequest, bool isRepeatable, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        for (var retries = 0; ; retries++)
        {
            using var request = createRequest();
            try
            {
                return await SendOnceAsync(request, createRequest, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (_retries.GetDelay(
                failure, isRepeatable || RetryPolicy.IsRepeatable(request), retries, time.GetElapsedTime(start))
                is { } delay)
            {
                await Task.Delay(delay, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc cref="SendAsync"/>
    public async Task<T> GetJsonAsync<T>(
        Func<HttpRequestMessage> createRequest, JsonTypeInfo<T> type, bool isRepeatable,
        CancellationToken cancellationToken)
    {
        using var response = await SendAsync(createRequest, isRepeatable, cancellationToken).ConfigureAwait(false);
        return await ResponseReader.ReadJsonAsync(response, type, cancellationToken).ConfigureAwait(false);
    }

    public async Task<byte[]> GetBytesAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(() => new(HttpMethod.Get, path), isRepeatable: true, cancellationToken)
            .ConfigureAwait(false);
        return await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<HttpResponseMessage> SendOnceAsync(
        HttpRequestMessage request, Func<HttpRequestMessage> createRequest, CancellationToken cancellationToken)
    {
        var url = Resolve(request);
        var response = await SendToAsync(url, request, cancellationToken).ConfigureAwait(false);
        if (GetRegionLocation(url, response) is { } location)
        {
            response.Dispose();
            using var redirected = createRequest();
            response = await SendToAsync(location, redirected, cancellationToken).ConfigureAwait(false);
        }
        if (response.IsSuccessStatusCode || response.StatusCode == HttpStatusCode.NotModified) return response;
        using (response)
        {
            throw await ResponseReader.ReadErrorAsync(response, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task<HttpResponseMessage> SendToAsync(
        Uri url, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.RequestUri = url;
        if (!string.IsNullOrEmpty(_apiKey))
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", _apiKey);
        // HttpClient sends no User-Agent, and some firewalls reject such requests.
        if (!http.DefaultRequestHeaders.Contains("User-Agent") && !request.Headers.Contains("User-Agent"))
            request.Headers.Add("User-Agent", "Millrace.Client");
        if (request.Content?.Headers.ContentLength > ExpectContinueBytes) request.Headers.ExpectContinue = true;
        return http.SendAsync(request, cancellationToken);
    }

    private Uri Resolve(HttpRequestMessage request)
    {
        var url = request.RequestUri is null ? BaseUrl : new Uri(BaseUrl, request.RequestUri);
        return url.Scheme == BaseUrl.Scheme && url.Authority == BaseUrl.Authority
            ? url
            : throw new ArgumentException(
                $"The API key is sent only to {BaseUrl}. Use a URL that is relative to it.", nameof(request));
    }

    // The server that names the region already has the API key. The key is never sent after any other redirect, after
    // a second redirect, or from HTTPS to plain HTTP.
    private static Uri? GetRegionLocation(Uri url, HttpResponseMessage response) =>
        response.StatusCode == HttpStatusCode.TemporaryRedirect && response.Headers.Contains("Millrace-Region")
        && response.Headers.Location is { IsAbsoluteUri: true } location
        && (location.Scheme == Uri.UriSchemeHttps || location.Scheme == url.Scheme)
            ? location
            : null;
}
