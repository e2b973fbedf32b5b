using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Edge.Admission;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Transforms;
using Millrace.Originals;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Reads a source image that a job request references instead of including. The image is copied into the job, so later
/// changes to the original cannot affect an accepted job.
/// </summary>
internal sealed class JobSourceReader(
    IObjectStore store, JobSourceFetcher fetching, IOptions<JobsOptions> options, OriginalLibraries? originals = null)
{
    private const string UploadScheme = "upload:";
    private const string BucketScheme = "s3://";

    /// <summary>Returns whether a source is an HTTP or HTTPS URL.</summary>
    public static bool IsUrl(string? source) => source is not null
        && (source.StartsWith("http:", StringComparison.OrdinalIgnoreCase)
            || source.StartsWith("https:", StringComparison.OrdinalIgnoreCase));

    /// <summary>Reads the source of a request that is not a job. Its key may lack the scope for originals.</summary>
    /// <param name="stills">The frames that are needed of a video, or none to read the whole file.</param>
    /// <inheritdoc cref="ReadAsync(Caller, JobRequest, AdmissionPermit, RequestDeadline, CancellationToken)"/>
    public async Task<Result<Upload, Problem>> ReadAsync(
        HttpContext context, string source, AdmissionPermit admitted, RequestDeadline deadline,
        params IReadOnlyList<VideoStill> stills)
    {
        RequestLogData.From(context).Source = source;
        if (OriginalPath.IsSource(source) && CallerGate.Check(context, KeyScopes.OriginalsRead) is { } denied)
            return denied;
        var caller = AuthenticatedCaller.From(context).Caller;
        var reading = await ReadAsync(
            caller, new([], source, null, null), stills, admitted, deadline, context.RequestAborted);
        return reading.Error?.Kind == ProblemKinds.BadJob
            ? reading.Error with { Kind = ProblemKinds.BadParameter }
            : reading;
    }

    /// <summary>Reads the source image and the watermark that a request names into memory.</summary>
    /// <param name="deadline">The request's deadline, which is restarted with the timeout for the source.</param>
    /// <exception cref="IOException">An object store operation failed.</exception>
    /// <exception cref="TimeoutException">The object store did not respond in time.</exception>
    public Task<Result<Upload, Problem>> ReadAsync(
        Caller caller, JobRequest request, AdmissionPermit admitted, RequestDeadline deadline,
        CancellationToken aborted) => ReadAsync(
            caller, request, [.. request.Transforms.Select(one => one.Transform.Still)], admitted, deadline, aborted);

    private async Task<Result<Upload, Problem>> ReadAsync(
        Caller caller, JobRequest request, IReadOnlyList<VideoStill> stills, AdmissionPermit admitted,
        RequestDeadline deadline, CancellationToken aborted)
    {
        if (Resolve(caller, request.Source!, out var named) is { } invalid) return invalid;
        deadline.Restart(named.Url is null ? options.Value.AcceptTimeout : fetching.Timeout);
        try
        {
            var read = new SourceRead(admitted) { Stills = stills };
            var reading = await ReadImageAsync(named, read, deadline.Token);
            if (reading.Value is not { } image || request.WatermarkSource is not { } watermark) return reading;
            var problem = await AttachWatermarkAsync(caller, watermark, image, admitted, deadline.Token);
            if (problem is null) return reading;
            image.Dispose();
            return problem;
        }
        catch (OperationCanceledException) when (!aborted.IsCancellationRequested)
        {
            if (admitted.Pin() is { } shed) return shed;
            if (named.Url is not null) return Problem.Create(ProblemKinds.SourceTimedOut);
            throw new TimeoutException("Timed out reading the source image from the object store.");
        }
    }

    private Problem? Resolve(in Caller caller, string source, out JobSourceReference named)
    {
        named = default;
        var tenant = caller.Tenant;
        if (OriginalPath.IsSource(source) && originals is not null)
        {
            if (OriginalPath.FromSource(source) is not { } path) return NotFound();
            named = new(tenant, default, null) { Original = (originals.Select(caller), path) };
            return null;
        }
        if (source.StartsWith(UploadScheme, StringComparison.Ordinal))
        {
            if (!Guid.TryParse(source.AsSpan(UploadScheme.Length), out var id)) return NotFound();
            named = new(tenant, JobKeys.Upload(tenant, id), null);
            return null;
        }
        return ResolveUrl(tenant, source, out named);
    }

    private Problem? ResolveUrl(string tenant, string source, out JobSourceReference named)
    {
        named = new(tenant, default, source);

        // This prefix names Millrace's own store, even if a bucket for source images has the same name.
        var ownPrefix = $"{BucketScheme}{options.Value.SourceBucket}/sources/";
        if (!source.StartsWith(ownPrefix, StringComparison.Ordinal) && fetching.AllowsStored(tenant, source))
            return null;
        if (source.StartsWith(BucketScheme, StringComparison.Ordinal))
        {
            var barred = FindInBucket(tenant, source, out var key);
            named = new(tenant, key, null);
            return barred;
        }
        if (!IsUrl(source))
        {
            return JobRequest.InvalidField(
                "source", "the source is unsupported or not in an allowed directory." + fetching.DirectoryHint,
                DescribeAllowedSources(tenant));
        }
        return fetching.Check(tenant, source);
    }

    private async Task<Result<Upload, Problem>> ReadImageAsync(
        JobSourceReference named, SourceRead read, CancellationToken cancellationToken)
    {
        if (named.Url is { } url) return await fetching.ReadAsync(named.Tenant, url, read, cancellationToken);
        var (file, focalPoint) = await OpenAsync(named, cancellationToken);
        await using var found = file;
        if (found is null) return NotFound();
        var image = await ImageStreamReader.ReadAsync(found.Content, found.Head.Length, read.Memory, cancellationToken);
        image.Value?.FocalPoint = focalPoint;
        return image;
    }

    private async Task<Problem?> AttachWatermarkAsync(
        Caller caller, string source, Upload image, AdmissionPermit admitted, CancellationToken cancellationToken)
    {
        var problem = Resolve(caller, source, out var named);
        await using var found = problem is null ? (await OpenAsync(named, cancellationToken)).File : null;
        if (found is null) return (problem ?? NotFound()) with { Parameter = JobRequest.WatermarkField };
        if (found.Head.Length > admitted.Limits.BytesMax) return HashedBuffer.TooManyBytes(admitted.Limits.BytesMax);
        if (admitted.Reserve(image.Source.Length + found.Head.Length) is { } full) return full;
        var bytes = new byte[found.Head.Length];
        await found.Content.ReadExactlyAsync(bytes, cancellationToken);
        image.AttachWatermark(bytes, SHA256.HashData(bytes));
        return null;
    }

    private async Task<(StoredObject? File, FocalPoint? FocalPoint)> OpenAsync(
        JobSourceReference named, CancellationToken cancellationToken)
    {
        if (named.Original is not var (library, path))
            return (await store.GetAsync(named.Key, null, cancellationToken), null);
        return await library.ResolveAsync(named.Tenant, path, cancellationToken) is { } original
            ? (await library.OpenAsync(named.Tenant, original, null, cancellationToken), original.FocalPoint)
            : default;
    }

    private Problem? FindInBucket(string tenant, string source, out ObjectKey key)
    {
        key = default;
        var (bucket, allowed) = (options.Value.SourceBucket, DescribeAllowedSources(tenant));
        var prefix = $"{BucketScheme}{bucket}/{JobKeys.GetSourcesPrefix(tenant)}";
        if (bucket.Length == 0 || !source.StartsWith(prefix, StringComparison.Ordinal))
        {
            var reason = $"The source must be {allowed}.{fetching.DirectoryHint}";
            return Problem.Create(ProblemKinds.SourceRefused, reason) with
            {
                Parameter = "source",
                Allowed = allowed,
            };
        }
        return ObjectKey.TryParse(source[(BucketScheme.Length + bucket.Length + 1)..], out key) ? null : NotFound();
    }

    private string DescribeAllowedSources(string tenant) => options.Value.SourceBucket is { Length: > 0 } bucket
        ? $"original:///PATH, upload:ID, {BucketScheme}{bucket}/{JobKeys.GetSourcesPrefix(tenant)}… or the URL of an "
            + "allowed source"
        : "original:///PATH, upload:ID or the URL of an allowed source";

    private static Problem NotFound() => Problem.Create(ProblemKinds.SourceNotFound);
}

/// <summary>A resolved reference to a job's source image.</summary>
/// <param name="Key">The object store key. Not used for a URL.</param>
/// <param name="Url">The URL, or null if the image is in the object store.</param>
internal readonly record struct JobSourceReference(string Tenant, ObjectKey Key, string? Url)
{
    /// <summary>The location of a stored original, which takes the place of <see cref="Key"/>.</summary>
    public (OriginalLibrary Library, string Path)? Original { get; init; }
}
