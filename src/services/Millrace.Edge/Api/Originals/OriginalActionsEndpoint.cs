using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Originals;

namespace Millrace.Edge.Api.Originals;

/// <summary>
/// Handles <c>POST /v1/originals:copy</c>, <c>:move</c>, <c>:delete-prefix</c> and <c>:set-focal-point</c>.
/// </summary>
internal sealed class OriginalActionsEndpoint(
    OriginalActions actions, OriginalLibraries libraries, OriginalUploader uploader, OriginalWriter writer,
    AdmissionGate gate)
{
    private static readonly JsonFields<string> DeletionFields =
        new JsonFields<string>().AddText("prefix", (_, prefix) => prefix);

    public Task CopyAsync(HttpContext context) => actions.HandleAsync(context, async text =>
        Parse(context, text, isMove: false, out var copy) ?? await uploader.CopyAsync(
            context, copy.Source, new(copy.Path, copy.Conditions, new(RemoveLocation: copy.RemoveLocation))));

    // Without the read scope, a key could move a private image to a path that is served without signatures.
    public Task MoveAsync(HttpContext context) => actions.HandleAsync(context, async text =>
        Parse(context, text, isMove: true, out var move) ?? CallerGate.Check(context, KeyScopes.OriginalsRead)
        ?? CallerGate.Check(context, KeyScopes.OriginalsDelete) ?? await MoveAsync(context, move));

    public Task DeletePrefixAsync(HttpContext context) => actions.HandleAsync(context, async text =>
    {
        var prefix = "";
        return DeletionFields.Read(text, ref prefix) ?? (prefix.Length == 0
            ? OriginalRequest.BadParameter("prefix", "the start of a path, such as shoes/")
            : await writer.DeletePrefixAsync(context, prefix));
    });

    public Task SetFocalPointAsync(HttpContext context) => actions.HandleAsync(context, async text =>
    {
        if (FocalPointRequest.Parse(text, out var request) is { } invalid) return invalid;
        if (OriginalRequest.ReadConditions(context.Request.Headers, out var conditions) is { } badHeaders)
            return badHeaders;
        var caller = AuthenticatedCaller.From(context).Caller;
        var fallback = new PathFallback(libraries.Select(caller), caller.Tenant, context.RequestAborted);
        var path = await fallback.ResolveAsync(request.Path);
        return await writer.SetFocalPointAsync(context, request with { Path = path }, conditions);
    });

    // The conditional headers refer to the new path, as they do in an upload.
    private static Problem? Parse(HttpContext context, ReadOnlyMemory<byte> text, bool isMove, out CopyRequest request)
    {
        var badHeaders = OriginalRequest.ReadConditions(context.Request.Headers, out var conditions);
        var invalid = CopyRequest.Parse(text, isMove, out request);
        if (!request.Overwrite) conditions = conditions with { IfNoneMatch = [WriteConditions.Any] };
        request = request with { Conditions = conditions };
        return invalid ?? badHeaders;
    }

    // The file is copied because the sweep assumes that a file stays at the path that its upload announced.
    private async Task<Problem?> MoveAsync(HttpContext context, CopyRequest move)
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
        return await writer.PutAsync(context, upload, move.Conditions, claim: null);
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
