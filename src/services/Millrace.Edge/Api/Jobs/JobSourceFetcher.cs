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
internal sealed class JobSourceFetcher(
    GuardedClient client, IOptions<JobsOptions> options, ITenantDirectory? tenants = null)
{
    private readonly IReadOnlyList<AllowedSource> _configuredSources =
        [.. options.Value.UrlSources.Select(source => source.ToAllowed())];

    /// <summary>The total timeout of a fetch.</summary>
    public TimeSpan Timeout => options.Value.FetchTimeout;

    /// <summary>
    /// Returns an error if a URL is not allowed. Only the URL text is checked, and the host is not resolved.
    /// </summary>
    public Problem? Check(string tenant, string text)
    {
        var verdict = OutboundUrl.Check(text, client.Rules);
        if (verdict.Refusal is { } refusal) return NotAllowed(refusal.GetMessage());
        return IsAllowed(tenant, verdict.Url!) ? null : NotAllowed(OutboundUrlError.HostNotListed.GetMessage());
    }

    /// <summary>Downloads an image into memory and computes its hash.</summary>
    /// <param name="tenant">The tenant whose allowed sources apply to each redirect.</param>
    /// <param name="url">A URL that has passed <see cref="Check"/>.</param>
    /// <param name="admitted">The request's permit, which limits the number of bytes.</param>
    /// <exception cref="OperationCanceledException">The operation was canceled while reading the body.</exception>
    public async Task<UploadReadResult> ReadAsync(
        string tenant, string url, AdmissionPermit admitted, CancellationToken cancellationToken)
    {
        var bytesMax = admitted.Limits.BytesMax;
        var call = new OutboundCall
        {
            Url = url,
            CreateRequest = CreateRequest,
            Timeout = Timeout,
            BodyBytesMax = bytesMax,
            RedirectsMax = OutboundCall.RedirectsLimit,
            Allows = next => IsAllowed(tenant, next),
        };
        using var answer = await client.SendAsync(call, cancellationToken);
        if (answer.Fault is { } fault) return new(null, ToProblem(fault));
        var response = answer.Response!;
        if (ToProblem(response.Status) is { } refused) return new(null, refused);
        try
        {
            return await ImageStreamReader.ReadAsync(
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
        (tenants is null ? _configuredSources : tenants.GetExtras(tenant)?.Sources ?? []).Any(
            source => source.Matches(url));

    private static HttpRequestMessage CreateRequest(Uri url)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Accept.ParseAdd("image/*, */*;q=0.1");
        request.Headers.UserAgent.ParseAdd("Millrace");
        return request;
    }

    private static Problem? ToProblem(HttpStatusCode status) => status switch
    {
        HttpStatusCode.OK => null,
        HttpStatusCode.NotFound or HttpStatusCode.Gone => Problem.Create(ProblemKinds.SourceNotFound),
        _ => Failed($"The source server responded with status {(int)status}."),
    };

    private static Problem ToProblem(OutboundFault fault) => fault.Kind switch
    {
        OutboundFaultKind.Refused => NotAllowed(fault.Reason),
        OutboundFaultKind.TimedOut => Problem.Create(ProblemKinds.SourceTimedOut, fault.Reason),
        _ => Failed(fault.Reason),
    };

    private static Problem NotAllowed(string reason) => Problem.Create(ProblemKinds.SourceRefused, reason) with
    {
        Parameter = "source",
    };

    private static Problem Failed(string reason) => Problem.Create(ProblemKinds.SourceFailed, reason);
}
