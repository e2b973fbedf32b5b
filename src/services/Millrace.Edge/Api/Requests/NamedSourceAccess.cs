using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Core.Outbound;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Requests;

/// <summary>Decides which sources an API request may name. Only the text is checked, and no host is resolved.</summary>
/// <param name="tenants">The tenant directory, or null if API keys are disabled.</param>
internal sealed class NamedSourceAccess(
    ImageSources sources, HttpSourceFetcher web, NamedSourceRules rules, ITenantDirectory? tenants = null)
{
    private const string UploadScheme = "upload:";
    private const string BucketScheme = "s3://";

    private string DirectoryHint => tenants is null
        ? ""
        : " Jobs and copies can read only the directories that 'millrace originals directories add' has allowed.";

    private string HostHint => tenants is null
        ? " Add it to Edge:Jobs:UrlSources."
        : " Pictures:Sources:Allowed does not apply to jobs and copies. Add the source in the console, or with "
            + "'millrace sources add'.";

    /// <summary>Returns whether a source is an HTTP or HTTPS URL.</summary>
    public static bool IsUrl(string? source) => source is not null
        && (source.StartsWith("http:", StringComparison.OrdinalIgnoreCase)
            || source.StartsWith("https:", StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Returns whether a source is a tenant's stored file. A web server decides itself who may read a URL, and the ID
    /// of an upload is known only to the key that has created it.
    /// </summary>
    public static bool IsStoredFile(string source) =>
        !IsUrl(source) && !source.StartsWith(UploadScheme, StringComparison.Ordinal);

    /// <summary>Returns where a source is, or an error if the tenant may not read it.</summary>
    public Result<NamedSourceLocation, Problem> Check(string tenant, string source)
    {
        if (OriginalPath.IsSource(source)) return new NamedSourceLocation.Original(OriginalPath.FromSource(source));
        if (source.StartsWith(UploadScheme, StringComparison.Ordinal))
        {
            if (!Guid.TryParse(source.AsSpan(UploadScheme.Length), out var id)) return NotFound();
            return new NamedSourceLocation.InStore(JobKeys.Upload(tenant, id));
        }
        var request = new SourceRequest(tenant, source, CreatePolicy(tenant));
        if (IsUrl(source)) return CheckUrl(request);

        // This prefix names Millrace's own store, even if a bucket for source images has the same name.
        var isOwnStore = source.StartsWith($"{BucketScheme}{rules.Bucket}/sources/", StringComparison.Ordinal);
        if (!isOwnStore && sources.IsSourceAllowed(request)) return new NamedSourceLocation.External(request);
        if (source.StartsWith(BucketScheme, StringComparison.Ordinal)) return FindInBucket(tenant, source);
        var reason = "source: the source is unsupported or not in an allowed directory." + DirectoryHint;
        return CreateProblem(ProblemKinds.BadJob, reason) with
        {
            Allowed = DescribeAllowedSources(tenant),
            ClosesConnection = true,
        };
    }

    private SourcePolicy CreatePolicy(string tenant)
    {
        if (tenants is null) return SourcePolicy.Server.ForApi(rules.OpenSources, rules.FetchTimeout);
        var extras = tenants.GetExtras(tenant);
        return SourcePolicy.ForTenant([], extras?.Originals).ForApi(extras?.Sources ?? [], rules.FetchTimeout);
    }

    private Result<NamedSourceLocation, Problem> CheckUrl(SourceRequest request)
    {
        var verdict = OutboundUrl.Check(request.Source, web.Rules);
        if (!verdict.IsSuccess) return CreateProblem(ProblemKinds.SourceRefused, verdict.Error.Message);
        if (sources.IsAllowed(request, verdict.Value)) return new NamedSourceLocation.External(request);
        return CreateProblem(ProblemKinds.SourceRefused, OutboundUrlError.HostNotListed.GetMessage() + HostHint);
    }

    private Result<NamedSourceLocation, Problem> FindInBucket(string tenant, string source)
    {
        var bucket = $"{BucketScheme}{rules.Bucket}/";
        var isOwn = source.StartsWith(bucket + JobKeys.GetSourcesPrefix(tenant), StringComparison.Ordinal);
        if (rules.Bucket.Length == 0 || !isOwn)
        {
            var allowed = DescribeAllowedSources(tenant);
            var reason = $"The source must be {allowed}.{DirectoryHint}";
            return CreateProblem(ProblemKinds.SourceRefused, reason) with { Allowed = allowed };
        }
        if (!ObjectKey.TryParse(source[bucket.Length..], out var key)) return NotFound();
        return new NamedSourceLocation.InStore(key);
    }

    private string DescribeAllowedSources(string tenant) => rules.Bucket.Length > 0
        ? $"original:///PATH, upload:ID, {BucketScheme}{rules.Bucket}/{JobKeys.GetSourcesPrefix(tenant)}… or the URL "
            + "of an allowed source"
        : "original:///PATH, upload:ID or the URL of an allowed source";

    private static Problem CreateProblem(ProblemKind kind, string reason) =>
        Problem.Create(kind, reason) with { Parameter = "source" };

    private static Problem NotFound() => Problem.Create(ProblemKinds.SourceNotFound);
}

/// <summary>The settings of <c>Edge:Jobs</c> that apply to every request that names a source.</summary>
/// <param name="OpenSources">The allowed HTTP sources if API keys are disabled.</param>
/// <param name="Bucket">The name by which sources refer to the object store, or empty.</param>
internal sealed record NamedSourceRules(
    IReadOnlyList<AllowedSource> OpenSources, string Bucket, TimeSpan FetchTimeout, TimeSpan StoreTimeout);

/// <summary>Where a named source is.</summary>
internal abstract record NamedSourceLocation
{
    /// <summary>One of the caller's originals. The path is null if the source has no valid one.</summary>
    public sealed record Original(string? Path) : NamedSourceLocation;

    /// <summary>One of the caller's objects in the object store.</summary>
    public sealed record InStore(ObjectKey Key) : NamedSourceLocation;

    /// <summary>A file on a web server or in one of the operator's stores.</summary>
    public sealed record External(SourceRequest Request) : NamedSourceLocation;
}
