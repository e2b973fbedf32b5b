using System.ComponentModel;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Handles <c>POST /v1/uploads</c>, which stores an image that multiple jobs can reference. The body is buffered under
/// admission control, so that the object store can retry the write. Interrupted uploads cannot be resumed.
/// </summary>
internal sealed class UploadEndpoint(
    ApiErrorHandler errors, IObjectStore store, BodyReader body, AdmissionGate gate, ImageLimits limits,
    IOptions<JobsOptions> options, TimeProvider time)
{
    public const string Path = "/v1/uploads";

    public Task HandleAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Upload, HandleCoreAsync);

    private async Task<Problem?> HandleCoreAsync(HttpContext context)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var barred = caller.Limits is { } plan ? PlanErrors.CheckLane(plan, Lane.Bulk, isKnown: true) : null;
        if (barred is not null) return barred;
        var bytesMax = PlanErrors.GetEffectiveLimits(limits, caller.Limits).BytesMax;
        var media = MediaKinds.From(context.Request);
        if (media == MediaKind.Multipart) return await StoreAsync(context, caller, media);
        if (media != MediaKind.Raw) return RejectAndClose(ProblemKinds.UnsupportedMediaType);
        if (context.Request.ContentLength is not { } length) return RejectAndClose(ProblemKinds.LengthRequired);
        if (length == 0) return Problem.Create(ProblemKinds.EmptyBody);
        if (length > bytesMax) return HashedBuffer.TooManyBytes(bytesMax);
        return await StoreAsync(context, caller, media);
    }

    private async Task<Problem?> StoreAsync(HttpContext context, Caller caller, MediaKind media)
    {
        var bytes = context.Request.ContentLength ?? HashedBuffer.InitialBytes;
        using var admitted = gate.Enter(caller, Lane.Bulk, bytes, AdmissionGate.UnlimitedWait, out var refusal);
        if (admitted is null) return refusal;
        var reading = await body.ReadAsync(context, media, admitted);
        if (reading.Value is not { } upload) return reading.Error;
        using (upload)
        {
            if (!upload.Watermark.IsEmpty)
            {
                return JobRequest.InvalidField(
                    "watermark", "an upload cannot include a watermark", "only the file field");
            }
            if (admitted.Pin() is { } shed) return shed;
            var id = Guid.CreateVersion7(time.GetUtcNow());
            using var deadline = new RequestDeadline(
                options.Value.AcceptTimeout, time, context.RequestAborted, admitted.Shed);
            try
            {
                await store.PutAsync(JobKeys.Upload(caller.Tenant, id), upload.Source, PutMode.Create, deadline.Token);
            }
            catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
            {
                throw new TimeoutException("Timed out writing the upload to the object store.");
            }
            await SendAsync(
                context, id, upload.Source.Length, System.Convert.ToHexStringLower(upload.SourceHash));
            return null;
        }
    }

    private Task SendAsync(HttpContext context, Guid id, long length, string sha256) => ApiJson.SendAsync(
        context,
        new UploadedSource($"{id}", $"upload:{id}", length, sha256, time.GetUtcNow() + options.Value.UploadKeep),
        StatusCodes.Status201Created);

    private static Problem RejectAndClose(ProblemKind kind) => Problem.Create(kind) with { ClosesConnection = true };
}

internal sealed record UploadedSource(
    string Id,
    [property: Description("The upload's identifier (upload:ID), for use as a job's source.")] string Source,
    long Bytes, string Sha256, DateTimeOffset ExpiresAt);
