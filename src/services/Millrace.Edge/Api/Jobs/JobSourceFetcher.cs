using System.Diagnostics;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Outbound;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Dialects;
using Millrace.Outbound;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Fetches source images from the tenant's allowed hosts and directories. Failed fetches are not retried; retrying is
/// left to the client.
/// </summary>
/// <param name="options">Provides the fetch timeout, and the allowed sources when API keys are disabled.</param>
/// <param name="tenants">The tenant directory, or null if API keys are disabled.</param>
internal sealed class JobSourceFetcher(
    HttpSourceFetcher fetcher, ImageSources sources, IOptions<JobsOptions> options, ITenantDirectory? tenants = null)
{
    private readonly IReadOnlyList<AllowedSource> _configuredSources =
        [.. options.Value.UrlSources.Select(source => source.ToAllowed())];

    /// <summary>The total timeout of a fetch.</summary>
    public TimeSpan Timeout => options.Value.FetchTimeout;

    /// <summary>The sentence that explains a rejected directory or bucket, with a leading space, or nothing.</summary>
    public string DirectoryHint => tenants is null
        ? ""
        : " Jobs and copies can read only the directories that 'millrace originals directories add' has allowed.";

    private string HostHint => tenants is null
        ? " Add it to Edge:Jobs:UrlSources."
        : " Pictures:Sources:Allowed does not apply to jobs and copies. Add the source in the console, or with "
            + "'millrace sources add'.";

    /// <summary>
    /// Returns an error if a URL is not allowed. Only the URL text is checked, and the host is not resolved.
    /// </summary>
    public Problem? Check(string tenant, string text)
    {
        var verdict = OutboundUrl.Check(text, fetcher.Rules);
        if (!verdict.IsSuccess) return NotAllowed(verdict.Error.Message);
        if (IsAllowed(tenant, verdict.Value)) return null;
        return NotAllowed(OutboundUrlError.HostNotListed.GetMessage() + HostHint);
    }

    /// <summary>Returns whether a source is in one of the operator's stores, where the tenant may read it.</summary>
    public bool AllowsStored(string tenant, string source) =>
        !WebUrl.IsWeb(source) && !OriginalPath.IsSource(source) && sources.IsSourceAllowed(ToRequest(tenant, source));

    /// <summary>Downloads an image into memory and computes its hash.</summary>
    /// <param name="tenant">The tenant whose allowed sources apply to each redirect.</param>
    /// <param name="url">A URL that has passed <see cref="Check"/> or <see cref="AllowsStored"/>.</param>
    /// <exception cref="OperationCanceledException">The operation was canceled while reading the body.</exception>
    public async Task<Result<Upload, Problem>> ReadAsync(
        string tenant, string url, SourceRead read, CancellationToken cancellationToken) => ToResult(
        WebUrl.IsWeb(url)
            ? await VideoDownload.FetchAsync(
                url, read, next => FetchAsync(tenant, url, next, cancellationToken), cancellationToken)
            : await sources.ReadStoredAsync(ToRequest(tenant, url), read, cancellationToken));

    private async Task<SourceFetchResult> FetchAsync(
        string tenant, string url, SourceRead read, CancellationToken cancellationToken)
    {
        var fetch = new HttpFetch(tenant, url, next => IsAllowed(tenant, next), Timeout) { Read = read };
        var outcome = await fetcher.FetchAsync(fetch, cancellationToken);
        return outcome.Fault is { } fault
            ? new SourceFetchResult.Failed(ToProblem(fault), SourceFailure.Rejected)
            : outcome.Result;
    }

    private static Result<Upload, Problem> ToResult(SourceFetchResult result) => result switch
    {
        SourceFetchResult.Fetched fetched => fetched.Upload,
        SourceFetchResult.Failed failed => failed.Problem,
        _ => throw new UnreachableException("A job's request is not conditional."),
    };

    private SourceRequest ToRequest(string tenant, string source) => new(
        tenant, source,
        tenants is null ? SourcePolicy.Server : SourcePolicy.ForTenant([], tenants.GetExtras(tenant)?.Originals));

    private bool IsAllowed(string tenant, Uri url) =>
        (tenants is null ? _configuredSources : tenants.GetExtras(tenant)?.Sources ?? []).Any(
            source => source.Matches(url));

    // Unlike an image URL, a job has an authenticated caller, so a rejected source is reported as 403.
    private static Problem ToProblem(OutboundFault fault) => fault.Kind switch
    {
        OutboundFaultKind.Refused => NotAllowed(fault.Reason),
        OutboundFaultKind.TimedOut => Problem.Create(ProblemKinds.SourceTimedOut, fault.Reason),
        _ => Problem.Create(ProblemKinds.SourceFailed, fault.Reason),
    };

    private static Problem NotAllowed(string reason) => Problem.Create(ProblemKinds.SourceRefused, reason) with
    {
        Parameter = "source",
    };
}
