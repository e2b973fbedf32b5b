using System.ComponentModel;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Transforms;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>
/// Handles <c>POST /v1/originals:copy</c>, <c>:move</c>, <c>:delete-prefix</c> and <c>:set-focal-point</c>.
/// </summary>
internal sealed class OriginalActionsEndpoint(
    OriginalLibraries libraries, OriginalUploader uploader, OriginalWriter writer, AdmissionGate gate)
{
    public async Task<ApiResponse> DeletePrefixAsync(ApiRequest call, DeleteOriginalsRequest request) =>
        ApiResponse.Json(await writer.DeletePrefixAsync(call.Caller, request.Prefix, call.RequestAborted));

    public async Task<ApiResponse> SetFocalPointAsync(ApiRequest call, SetFocalPointRequest request)
    {
        var conditions = OriginalRequest.ReadConditions(call.Http.Headers);
        if (!conditions.IsSuccess) return conditions.Error;
        var fallback = new PathFallback(libraries.Open(call.Caller), call.RequestAborted);
        var path = await fallback.ResolveAsync(request.Path);
        FocalPoint? point = request.FocalPoint is var (x, y) ? FocalPoint.FromFractions(x, y) : null;
        var write = await writer.SetFocalPointAsync(call.Caller, path, point, conditions.Value);
        return write.IsSuccess ? OriginalResponse.From(write.Value.After!) : write.Error;
    }

    public async Task<ApiResponse> CopyAsync(ApiRequest call, CopyOriginalRequest copy)
    {
        var conditions = ReadConditions(call, copy.Overwrite);
        if (!conditions.IsSuccess) return conditions.Error;
        var order = new UploadOrder(copy.Path, conditions.Value, new(RemoveLocation: copy.RemoveLocation));
        order = order with { AllowsUndecodable = copy.AllowUndecodable };
        return OriginalResponse.From(await uploader.CopyAsync(call, copy.Source, order));
    }

    // Without the read scope, a key could move a private image to a path that is served without signatures.
    public async Task<ApiResponse> MoveAsync(ApiRequest call, MoveOriginalRequest move)
    {
        var conditions = ReadConditions(call, move.Overwrite);
        if (!conditions.IsSuccess) return conditions.Error;
        return CallerGate.Check(call.Context, KeyScopes.OriginalsRead)
            ?? CallerGate.Check(call.Context, KeyScopes.OriginalsDelete)
            ?? await MoveFileAsync(call, move, conditions.Value);
    }

    // The conditional headers refer to the new path, as they do in an upload.
    private static Result<WriteConditions, Problem> ReadConditions(ApiRequest call, bool overwrite)
    {
        var conditions = OriginalRequest.ReadConditions(call.Http.Headers);
        if (!conditions.IsSuccess || overwrite) return conditions;
        return conditions.Value with { IfNoneMatch = [WriteConditions.Any] };
    }

    // The file is copied because the sweep assumes that a file stays at the path that its upload announced.
    private async Task<ApiResponse> MoveFileAsync(ApiRequest call, MoveOriginalRequest move, WriteConditions conditions)
    {
        var (caller, aborted) = (call.Caller, call.RequestAborted);
        var (originals, request) = (libraries.Open(caller), OriginalRequest.HashIdempotencyKey(call.Http));
        var path = (await originals.FindAsync(OriginalPath.FromSource(move.Source)!, aborted))?.Stored.Path;
        var from = request is null ? null : OriginalRequest.Hash(move.Source);
        if (request is not null && await originals.FindAsync(move.Path, aborted) is { Stored: var moved }
            && moved.Request == request)
        {
            return RepeatMove(moved, from, hasSource: path is not null);
        }
        path ??= await new PathFallback(originals, aborted).FindSourceAsync(move);
        if (await PrepareSourceAsync(call, originals, path) is not var (library, source))
            return Problem.Create(OriginalProblems.NotFound);
        var admission = gate.Enter(caller, Lane.Bulk, source.Bytes, AdmissionGate.UnlimitedWait);
        if (!admission.IsSuccess) return admission.Error;
        using var admitted = admission.Value;
        if (admitted.Pin() is { } shed) return shed;
        var upload = OriginalUpload.From(source, move.Path, await library.ReadAsync(caller.Tenant, source, aborted));
        upload = upload with { MovedFrom = source, Request = request, MoveSource = from };
        return OriginalResponse.From(await writer.PutAsync(call, upload, conditions, claim: null));
    }

    // One commit must delete the source and store the target, so the source is first moved out of a previous store.
    private static async Task<LocatedOriginal?> PrepareSourceAsync(
        ApiRequest call, TenantOriginals originals, string? path)
    {
        if (path is null) return null;
        var (library, _) = await originals.PrepareWriteAsync(path, WriteConditions.None);
        var source = await library.FindAsync(call.Tenant, path, call.RequestAborted);
        return source is null ? null : new(library, source);
    }

    private static ApiResponse RepeatMove(StoredOriginal moved, string? from, bool hasSource)
    {
        // Release 0.4 does not record the source of a move.
        var isRetry = moved.MoveSource is null ? !hasSource : moved.MoveSource == from;
        return isRetry ? OriginalResponse.From(moved) : Problem.Create(ProblemKinds.IdempotencyMismatch);
    }
}

internal sealed record DeleteOriginalsRequest(
    [property: Description("The start of the paths. A folder ends in a slash.")] string Prefix) : ActionRequest
{
    protected override Problem? Check() =>
        Prefix.Length > 0 ? null : OriginalRequest.BadParameter("prefix", "the start of a path, such as shoes/");
}
