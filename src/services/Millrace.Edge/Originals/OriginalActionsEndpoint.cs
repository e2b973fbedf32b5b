using System.ComponentModel;
using Microsoft.AspNetCore.Http;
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
    OriginalActions actions, OriginalLibraries libraries, OriginalUploader uploader, OriginalWriter writer,
    AdmissionGate gate)
{
    public Task CopyAsync(HttpContext context) => actions.HandleAsync<CopyOriginalRequest>(context, CopyAsync);

    public Task MoveAsync(HttpContext context) => actions.HandleAsync<MoveOriginalRequest>(context, MoveAsync);

    public Task DeletePrefixAsync(HttpContext context) => actions.HandleAsync<DeleteOriginalsRequest>(
        context, (_, request) => writer.DeletePrefixAsync(context, request.Prefix));

    public Task SetFocalPointAsync(HttpContext context) =>
        actions.HandleAsync<SetFocalPointRequest>(context, SetFocalPointAsync);

    private async Task<Problem?> SetFocalPointAsync(HttpContext context, SetFocalPointRequest request)
    {
        if (OriginalRequest.ReadConditions(context.Request.Headers, out var conditions) is { } badHeaders)
            return badHeaders;
        var caller = AuthenticatedCaller.From(context).Caller;
        var fallback = new PathFallback(libraries.Select(caller), caller.Tenant, context.RequestAborted);
        var path = await fallback.ResolveAsync(request.Path);
        FocalPoint? point = request.FocalPoint is var (x, y) ? FocalPoint.FromFractions(x, y) : null;
        return await writer.SetFocalPointAsync(context, path, point, conditions);
    }

    // The conditional headers refer to the new path, as they do in an upload.
    private static Problem? ReadConditions(HttpContext context, bool overwrite, out WriteConditions conditions)
    {
        var badHeaders = OriginalRequest.ReadConditions(context.Request.Headers, out conditions);
        if (!overwrite) conditions = conditions with { IfNoneMatch = [WriteConditions.Any] };
        return badHeaders;
    }

    private async Task<Problem?> CopyAsync(HttpContext context, CopyOriginalRequest copy)
    {
        if (ReadConditions(context, copy.Overwrite, out var conditions) is { } badHeaders) return badHeaders;
        var order = new UploadOrder(copy.Path, conditions, new(RemoveLocation: copy.RemoveLocation));
        return await uploader.CopyAsync(context, copy.Source, order with { AllowsUndecodable = copy.AllowUndecodable });
    }

    // Without the read scope, a key could move a private image to a path that is served without signatures.
    private async Task<Problem?> MoveAsync(HttpContext context, MoveOriginalRequest move) =>
        ReadConditions(context, move.Overwrite, out var conditions)
        ?? CallerGate.Check(context, KeyScopes.OriginalsRead)
        ?? CallerGate.Check(context, KeyScopes.OriginalsDelete)
        ?? await MoveFileAsync(context, move, conditions);

    // The file is copied because the sweep assumes that a file stays at the path that its upload announced.
    private async Task<Problem?> MoveFileAsync(
        HttpContext context, MoveOriginalRequest move, WriteConditions conditions)
    {
        var (caller, aborted) = (AuthenticatedCaller.From(context).Caller, context.RequestAborted);
        var (library, request) = (libraries.Select(caller), OriginalRequest.HashIdempotencyKey(context.Request));
        var source = await library.FindAsync(caller.Tenant, OriginalPath.FromSource(move.Source)!, aborted);
        var from = request is null ? null : OriginalRequest.Hash(move.Source);
        if (request is not null && await library.FindAsync(caller.Tenant, move.Path, aborted) is { } moved
            && moved.Request == request)
        {
            return await RepeatMoveAsync(context, moved, from, hasSource: source is not null);
        }
        source ??= await new PathFallback(library, caller.Tenant, aborted).FindSourceAsync(move);
        if (source is null) return Problem.Create(OriginalProblems.NotFound);
        using var admitted = gate.Enter(caller, Lane.Bulk, source.Bytes, AdmissionGate.UnlimitedWait, out var refusal);
        if ((refusal ?? admitted!.Pin()) is { } rejection) return rejection;
        var upload = OriginalUpload.From(source, move.Path, await library.ReadAsync(caller.Tenant, source, aborted));
        upload = upload with { MovedFrom = source, Request = request, MoveSource = from };
        return await writer.PutAsync(context, upload, conditions, claim: null);
    }

    private static async Task<Problem?> RepeatMoveAsync(
        HttpContext context, StoredOriginal moved, string? from, bool hasSource)
    {
        // Release 0.4 does not record the source of a move.
        var isRetry = moved.MoveSource is null ? !hasSource : moved.MoveSource == from;
        if (!isRetry) return Problem.Create(ProblemKinds.IdempotencyMismatch);
        await OriginalResponse.SendAsync(context, moved, isNew: false);
        return null;
    }
}

internal sealed record DeleteOriginalsRequest(
    [property: Description("The start of the paths. A folder ends in a slash.")] string Prefix) : ActionRequest
{
    protected override Problem? Check() =>
        Prefix.Length > 0 ? null : OriginalRequest.BadParameter("prefix", "the start of a path, such as shoes/");
}
