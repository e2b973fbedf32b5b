using System.ComponentModel;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Handles <c>POST /v1/uploads</c>, which stores an image that multiple jobs can reference. The body is buffered under
/// admission control, so that the object store can retry the write. Interrupted uploads cannot be resumed.
/// </summary>
internal sealed class UploadEndpoint(
    IObjectStore store, BodyReader body, AdmissionGate gate, ImageLimits limits, IOptions<JobsOptions> options,
    TimeProvider time)
{
    public const string Path = "/v1/uploads";

    public async Task<ApiResponse> HandleAsync(ApiRequest call)
    {
        var caller = call.Caller;
        var barred = caller.Limits is { } plan ? PlanErrors.CheckLane(plan, Lane.Bulk, isKnown: true) : null;
        if (barred is not null) return barred;
        var bytesMax = PlanErrors.GetEffectiveLimits(limits, caller.Limits).BytesMax;
        var media = MediaKinds.From(call.Http);
        if (media == MediaKind.Multipart) return await ReceiveAsync(call, media);
        if (media != MediaKind.Raw) return RejectAndClose(ProblemKinds.UnsupportedMediaType);
        if (call.Http.ContentLength is not { } length) return RejectAndClose(ProblemKinds.LengthRequired);
        if (length == 0) return Problem.Create(ProblemKinds.EmptyBody);
        if (length > bytesMax) return HashedBuffer.TooManyBytes(bytesMax);
        return await ReceiveAsync(call, media);
    }

    private async Task<ApiResponse> ReceiveAsync(ApiRequest call, MediaKind media)
    {
        var bytes = call.Http.ContentLength ?? HashedBuffer.InitialBytes;
        var admission = gate.Enter(call.Caller, Lane.Bulk, bytes, AdmissionGate.UnlimitedWait);
        if (!admission.IsSuccess) return admission.Error;
        using var admitted = admission.Value;
        var reading = await body.ReadAsync(call.Context, media, admitted);
        if (!reading.IsSuccess) return reading.Error;
        using var upload = reading.Value;
        if (!upload.Watermark.IsEmpty)
            return JobRequest.InvalidField("watermark", "an upload cannot include a watermark", "only the file field");
        if (admitted.Pin() is { } shed) return shed;
        return ApiResponse.Json(await StoreAsync(call, upload, admitted), StatusCodes.Status201Created);
    }

    private async Task<UploadedSource> StoreAsync(ApiRequest call, Upload upload, AdmissionPermit admitted)
    {
        var id = Guid.CreateVersion7(time.GetUtcNow());
        using var deadline = new RequestDeadline(options.Value.AcceptTimeout, time, call.RequestAborted, admitted.Shed);
        try
        {
            await store.PutAsync(JobKeys.Upload(call.Tenant, id), upload.Source, PutMode.Create, deadline.Token);
        }
        catch (OperationCanceledException) when (!call.RequestAborted.IsCancellationRequested)
        {
            throw new TimeoutException("Timed out writing the upload to the object store.");
        }
        var sha256 = Convert.ToHexStringLower(upload.SourceHash);
        return new($"{id}", $"upload:{id}", upload.Source.Length, sha256, time.GetUtcNow() + options.Value.UploadKeep);
    }

    private static Problem RejectAndClose(ProblemKind kind) => Problem.Create(kind) with { ClosesConnection = true };
}

internal sealed record UploadedSource(
    string Id,
    [property: Description("The upload's identifier (upload:ID), for use as a job's source.")] string Source,
    long Bytes, string Sha256, DateTimeOffset ExpiresAt);
