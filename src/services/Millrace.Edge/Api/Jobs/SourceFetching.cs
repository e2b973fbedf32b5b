using System.Net;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Outbound;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Outbound;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Fetches source images from URLs that match the tenant's allowed sources. Failed fetches are not retried; retrying is
/// left to the client.
/// </summary>
/// <param name="client">An HTTP client that connects only to public addresses.</param>
/// <param name="options">Provides the fetch timeout, and the allowed sources when API keys are disabled.</param>
/// <param name="tenants">The tenant directory, or null if API keys are disabled.</param>
internal sealed class SourceFetching(
    GuardedClient client, IOptions<JobsOptions> options, ITenantDirectory? tenants = null)
{
    private readonly IReadOnlyList<AllowedSource> _settled =
        [.. options.Value.UrlSources.Select(source => source.ToAllowed())];

    /// <summary>The total timeout of a fetch.</summary>
    public TimeSpan Timeout => options.Value.FetchTimeout;

    /// <summary>
    /// Returns an error if a URL is not allowed. Only the URL text is checked, and the host is not resolved.
    /// </summary>
    public Problem? Check(string tenant, string text)
    {
        var verdict = OutboundUrl.Check(text, client.Rules);
        if (verdict.Refusal is { } refusal) return Refused(refusal.Told());
        return IsAllowed(tenant, verdict.Url!) ? null : Refused(OutboundRefusal.HostNotListed.Told());
    }

    /// <summary>Downloads an image into memory and computes its hash.</summary>
    /// <param name="tenant">The tenant whose allowed sources apply to each redirect.</param>
    /// <param name="url">A URL that has passed <see cref="Check"/>.</param>
    /// <param name="admitted">The request's permit, which limits the number of bytes.</param>
    /// <exception cref="OperationCanceledException">The operation was canceled while reading the body.</exception>
    public async Task<UploadReading> ReadAsync(
        string tenant, string url, Admitted admitted, CancellationToken cancellationToken)
    {
        var bytesMax = admitted.Limits.BytesMax;
        var call = new OutboundCall
        {
            Url = url,
            Write = Ask,
            Timeout = Timeout,
            BodyBytesMax = bytesMax,
            RedirectsMax = OutboundCall.RedirectsLimit,
            Allows = next => IsAllowed(tenant, next),
        };
        using var answer = await client.SendAsync(call, cancellationToken);
        if (answer.Fault is { } fault) return new(null, Explain(fault));
        var response = answer.Response!;
        if (Explain(response.Status) is { } refused) return new(null, refused);
        try
        {
            return await StreamReading.ReadAsync(
                response.Content, response.ContentHeaders.ContentLength, admitted, cancellationToken);
        }
        catch (TooManyBytesException)
        {
            return new(null, HashedBuffer.TooManyBytes(bytesMax));
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException)
        {
            return new(null, Failed("The connection failed while the source image was being downloaded."));
        }
    }

    private bool IsAllowed(string tenant, Uri url) =>
        (tenants is null ? _settled : tenants.ExtrasOf(tenant)?.Sources ?? []).Any(source => source.Covers(url));

    private static HttpRequestMessage Ask(Uri url)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Accept.ParseAdd("image/*, */*;q=0.1");
        request.Headers.UserAgent.ParseAdd("Millrace");
        return request;
    }

    private static Problem? Explain(HttpStatusCode status) => status switch
    {
        HttpStatusCode.OK => null,
        HttpStatusCode.NotFound or HttpStatusCode.Gone => Problem.Of(ProblemKinds.SourceNotFound),
        _ => Failed($"The source server responded with status {(int)status}."),
    };

    private static Problem Explain(OutboundFault fault) => fault.Kind switch
    {
        OutboundFaultKind.Refused => Refused(fault.Reason),
        OutboundFaultKind.TimedOut => Problem.Of(ProblemKinds.SourceTimedOut, fault.Reason),
        _ => Failed(fault.Reason),
    };

    private static Problem Refused(string reason) => Problem.Of(ProblemKinds.SourceRefused, reason) with
    {
        Parameter = "source",
    };

    private static Problem Failed(string reason) => Problem.Of(ProblemKinds.SourceFailed, reason);
}
