using System.Net;

namespace Millrace.Jobs;

/// <summary>
/// Follows the redirect to a job's region with the API key, which <see cref="HttpClient"/> would remove. The server
/// that names the region already has the key. The key is never sent after any other redirect, after a second redirect,
/// or from HTTPS to plain HTTP.
/// </summary>
internal sealed class RegionRedirectHandler() : DelegatingHandler(new SocketsHttpHandler { AllowAutoRedirect = false })
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (GetJobLocation(request, response) is { } location)
        {
            response.Dispose();
            request.RequestUri = location;
            response = await base.SendAsync(request, cancellationToken);
        }
        if ((int)response.StatusCode is < 300 or >= 400) return response;
        using (response)
        {
            throw new RequestRejectedException(
                $"The server redirected to '{response.Headers.Location}'. If you trust that server with your API key, "
                + "specify its address in --server.", concernsAll: true);
        }
    }

    private static Uri? GetJobLocation(HttpRequestMessage request, HttpResponseMessage response) =>
        request.Method == HttpMethod.Get && response.StatusCode == HttpStatusCode.TemporaryRedirect
        && response.Headers.Contains("Millrace-Region") && response.Headers.Location is { IsAbsoluteUri: true } location
        && (location.Scheme == Uri.UriSchemeHttps || location.Scheme == request.RequestUri!.Scheme)
            ? location
            : null;
}
