using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Api.Requests;

namespace Millrace.Edge.Jobs;

/// <summary>Settings for durable jobs. Configuration section: <c>Edge:Jobs</c>.</summary>
public sealed record JobsOptions
{
    public const string Section = "Edge:Jobs";

    /// <summary>
    /// Retention period of a job's source image and results when the request does not specify one, measured from
    /// acceptance. Range: 1 min to 366 days. Default: 24 h.
    /// </summary>
    [Range(typeof(TimeSpan), "00:01:00", "366.00:00:00")]
    public TimeSpan KeepDefault { get; init; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Minimum retention period that a request can specify. Cleanup sweeps skip jobs younger than this. Range: 1 s to 1
    /// day. Default: 1 h.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan KeepMin { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Maximum retention period that a request can specify. Range: 1 min to 366 days. Default: 30 days.
    /// </summary>
    [Range(typeof(TimeSpan), "00:01:00", "366.00:00:00")]
    public TimeSpan KeepMax { get; init; } = TimeSpan.FromDays(30);

    /// <summary>
    /// How long a job's status remains available after its results have expired. Range: 0 to 366 days. Default: 7 days.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "366.00:00:00")]
    public TimeSpan RecordKeep { get; init; } = TimeSpan.FromDays(7);

    /// <summary>
    /// Retention period of the sources that are staged for jobs. Range: 1 min to 366 days. Default: 24 h.
    /// </summary>
    [Range(typeof(TimeSpan), "00:01:00", "366.00:00:00")]
    public TimeSpan UploadKeep { get; init; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Age at which an unfinished job is marked as failed, and at which objects left by an incomplete submission are
    /// deleted. Range: 1 min to 7 days. Default: 24 h.
    /// </summary>
    [Range(typeof(TimeSpan), "00:01:00", "7.00:00:00")]
    public TimeSpan OrphanAge { get; init; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Timeout for storing and enqueuing a job after its image has been received. On timeout, the request fails with
    /// 503. Range: 100 ms to 45 s. Default: 20 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:00:45")]
    public TimeSpan AcceptTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Maximum wait time for requests with <c>Prefer: wait</c>. Range: 0 to 10 min. Default: 60 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan WaitMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Maximum number of concurrent requests that wait for a job to finish. Further requests return the current status
    /// immediately. Range: 0 to 100,000. Default: 256.
    /// </summary>
    [Range(0, 100_000)] public int WaitersMax { get; init; } = 256;

    /// <summary>
    /// Maximum interval at which a waiting request polls for the job's outcome. Range: 10 ms to 1 min. Default: 250 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Bucket name accepted in job sources such as <c>s3://bucket/sources/TENANT/photo.jpg</c>, which refer to the
    /// service's object store. A tenant can reference only objects under <c>sources/TENANT/</c>. Default: empty, which
    /// disables these sources.
    /// </summary>
    public string SourceBucket { get; init; } = "";

    /// <summary>
    /// Origins from which source images can be fetched. Applies only with <c>--open</c>; with API keys, each tenant's
    /// sources are configured in the management service. The <c>Outbound</c> settings also apply. Default: none.
    /// </summary>
    public IReadOnlyList<UrlSource> UrlSources { get; init; } = [];

    /// <summary>
    /// Total timeout for fetching a source image from a URL, including redirects and the response body. Range: 100 ms
    /// to 2 min. Default: 15 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:02:00")]
    public TimeSpan FetchTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Interval between cleanup sweeps on this edge, with ±50% jitter. Range: 1 s to 1 day. Default: 10 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Maximum number of objects of each kind that one sweep examines. If objects remain, the next sweep starts
    /// immediately and resumes from the same position. Range: 1 to 10,000,000. Default: 100,000.
    /// </summary>
    [Range(1, 10_000_000)] public int SweepObjectsMax { get; init; } = 100_000;

    /// <summary>
    /// Maximum number of jobs that a sweep processes concurrently, each with one object store call at a time. Range: 1
    /// to 256. Default: 128.
    /// </summary>
    [Range(1, 256)] public int SweepCallsMax { get; init; } = 128;

    /// <summary>
    /// Interval between searches for jobs and webhooks that the queue has lost. They are enqueued again after two or
    /// three intervals. Range: 1 s to 2 min. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:02:00")]
    public TimeSpan RecoveryInterval { get; init; } = TimeSpan.FromSeconds(30);

    internal NamedSourceRules ToSourceRules() =>
        new([.. UrlSources.Select(source => source.ToAllowed())], SourceBucket, FetchTimeout, AcceptTimeout);
}

/// <summary>An origin from which source images can be fetched.</summary>
public sealed record UrlSource
{
    /// <summary>
    /// URL scheme: <c>https</c>, or <c>http</c> if <c>Outbound:AllowHttp</c> permits it. Default: <c>https</c>.
    /// </summary>
    public string Scheme { get; init; } = Uri.UriSchemeHttps;

    /// <summary>Host name in lowercase. With a leading dot, it matches all subdomains.</summary>
    public string HostSuffix { get; init; } = "";

    /// <summary>Port number. Range: 1 to 65535. Default: the scheme's default port.</summary>
    public int? Port { get; init; }

    internal bool IsValid =>
        Scheme is "http" or "https" && Port is null or (>= 1 and <= ushort.MaxValue)
        && HostSuffix.TrimStart('.').Length > 0 && !HostSuffix.Any(char.IsAsciiLetterUpper);

    internal AllowedSource ToAllowed() => new(Scheme, HostSuffix, Port);
}

/// <summary>
/// Validates the entries of <see cref="JobsOptions.UrlSources"/> and rejects the setting when it would be ignored.
/// </summary>
/// <param name="tenants">The tenant directory, or null if API keys are disabled.</param>
internal sealed class UrlSourcesValidator(ITenantDirectory? tenants = null) : IValidateOptions<JobsOptions>
{
    private const string RequiresOpenMessage =
        "Edge:Jobs:UrlSources applies only with --open. With API keys, configure each "
        + "tenant's sources in the management service with PUT /v1/account/sources or "
        + "/admin/v1/tenants/TENANT/sources.";

    public ValidateOptionsResult Validate(string? name, JobsOptions options)
    {
        if (tenants is not null && options.UrlSources.Count > 0) return ValidateOptionsResult.Fail(RequiresOpenMessage);
        return options.UrlSources.All(source => source.IsValid)
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail(
                "Each UrlSources entry must have a Scheme of http or https and a lowercase HostSuffix (a leading dot "
                + "matches all subdomains). Port is optional and must be from 1 to 65535.");
    }
}
