using System.Diagnostics;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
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

namespace Millrace.Edge.Api.Requests;

/// <summary>
/// Reads an image that an API request names instead of including. The caller's uploads and the current version of its
/// originals come from the object store, and all other sources from <see cref="ImageSources"/>, without retries.
/// </summary>
internal sealed class NamedSourceReader(
    IObjectStore store, ImageSources sources, NamedSourceAccess access, NamedSourceRules rules,
    OriginalLibraries? originals = null)
{
    /// <summary>The field of a job request that names the watermark.</summary>
    public const string WatermarkField = "watermarkSource";

    /// <summary>Reads the source of a request that is not a job. Its key may lack the scope for originals.</summary>
    /// <inheritdoc cref="ReadForJobAsync"/>
    public async Task<Result<Upload, Problem>> ReadAsync(
        HttpContext context, string source, AdmissionPermit admitted, RequestDeadline deadline,
        params IReadOnlyList<VideoStill> stills)
    {
        RequestLogData.From(context).Source = source;
        var isStored = NamedSourceAccess.IsStoredFile(source);
        if (isStored && CallerGate.Check(context, KeyScopes.OriginalsRead) is { } denied) return denied;
        var reading = await ReadForJobAsync(context, source, watermark: null, admitted, deadline, stills);
        return reading.Error?.Kind == ProblemKinds.BadJob
            ? reading.Error with { Kind = ProblemKinds.BadParameter }
            : reading;
    }

    /// <summary>Reads a source into memory, so that later changes to it cannot affect the request.</summary>
    /// <param name="watermark">The source of a stored original to attach, or null.</param>
    /// <param name="deadline">The request's deadline, which is restarted with the timeout for the source.</param>
    /// <param name="stills">The frames that are needed of a video, or none to read the whole file.</param>
    /// <exception cref="IOException">An object store operation failed.</exception>
    /// <exception cref="TimeoutException">The object store did not respond in time.</exception>
    public async Task<Result<Upload, Problem>> ReadForJobAsync(
        HttpContext context, string source, string? watermark, AdmissionPermit admitted, RequestDeadline deadline,
        IReadOnlyList<VideoStill> stills)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var named = access.Check(caller.Tenant, source);
        if (!named.IsSuccess) return named.Error;
        var isExternal = named.Value is NamedSourceLocation.External;
        deadline.Restart(isExternal ? rules.FetchTimeout : rules.StoreTimeout);
        try
        {
            var reading = await ReadImageAsync(caller, named.Value, new(admitted) { Stills = stills }, deadline.Token);
            if (reading.Value is not { } image || watermark is null) return reading;
            var problem = await AttachWatermarkAsync(caller, watermark, image, admitted, deadline.Token);
            if (problem is null) return reading;
            image.Dispose();
            return problem;
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            if (admitted.Pin() is { } shed) return shed;
            if (isExternal) return Problem.Create(ProblemKinds.SourceTimedOut);
            throw new TimeoutException("Timed out reading the source image from the object store.");
        }
    }

    private async Task<Result<Upload, Problem>> FetchAsync(
        SourceRequest request, SourceRead read, CancellationToken cancellationToken) =>
        await sources.ReadAsync(request, read, gone: cancellationToken, cancellationToken) switch
        {
            SourceFetchResult.Fetched fetched => fetched.Upload,

            // Unlike an image URL, this request has an authenticated caller, so a rejected source is reported as 403.
            SourceFetchResult.Failed failed when failed.Problem.Kind.Code == ProblemKinds.SourceRefused.Code =>
                failed.Problem with { Kind = ProblemKinds.SourceRefused },
            SourceFetchResult.Failed failed => failed.Problem,
            _ => throw new UnreachableException("The request is not conditional."),
        };

    private async Task<Result<Upload, Problem>> ReadImageAsync(
        Caller caller, NamedSourceLocation location, SourceRead read, CancellationToken cancellationToken)
    {
        if (location is NamedSourceLocation.External external)
            return await FetchAsync(external.Request, read, cancellationToken);
        var (file, focalPoint) = await OpenAsync(caller, location, cancellationToken);
        await using var found = file;
        if (found is null) return Problem.Create(ProblemKinds.SourceNotFound);
        var image = await ImageStreamReader.ReadAsync(found.Content, found.Head.Length, read.Memory, cancellationToken);
        image.Value?.FocalPoint = focalPoint;
        return image;
    }

    private async Task<Problem?> AttachWatermarkAsync(
        Caller caller, string source, Upload image, AdmissionPermit admitted, CancellationToken cancellationToken)
    {
        var location = new NamedSourceLocation.Original(OriginalPath.FromSource(source));
        await using var found = (await OpenAsync(caller, location, cancellationToken)).File;
        if (found is null) return SourceProblems.WatermarkNotFound(WatermarkField);
        if (found.Head.Length > admitted.Limits.BytesMax) return HashedBuffer.TooManyBytes(admitted.Limits.BytesMax);
        if (admitted.Reserve(image.Source.Length + found.Head.Length) is { } full) return full;
        var bytes = new byte[found.Head.Length];
        await found.Content.ReadExactlyAsync(bytes, cancellationToken);
        image.AttachWatermark(bytes, SHA256.HashData(bytes));
        return null;
    }

    private async Task<(StoredObject? File, FocalPoint? FocalPoint)> OpenAsync(
        Caller caller, NamedSourceLocation location, CancellationToken cancellationToken)
    {
        if (location is NamedSourceLocation.InStore stored)
            return (await store.GetAsync(stored.Key, null, cancellationToken), null);
        if (location is not NamedSourceLocation.Original { Path: { } path } || originals is null) return default;
        return await originals.Open(caller).ResolveAsync(path, cancellationToken) is var (library, original)
            ? (await library.OpenAsync(caller.Tenant, original, null, cancellationToken), original.FocalPoint)
            : default;
    }
}
