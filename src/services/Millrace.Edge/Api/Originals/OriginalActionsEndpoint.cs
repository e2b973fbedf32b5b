using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Originals;

/// <summary>Handles <c>POST /v1/originals:copy</c>, <c>:move</c> and <c>:delete-prefix</c>.</summary>
internal sealed class OriginalActionsEndpoint(
    JobErrorHandler errors, OriginalLibraries libraries, OriginalUploader uploader, OriginalWriter writer,
    BodyReader body, AdmissionGate gate, IOptions<ConvertOptions> convert, TimeProvider time)
{
    private static readonly JsonFields<string> DeletionFields =
        new JsonFields<string>().AddText("prefix", (_, prefix) => prefix);

    public Task CopyAsync(HttpContext context) => HandleAsync(context, async text =>
        CopyRequest.Parse(text, isMove: false, out var copy) ?? await uploader.CopyAsync(
            context, copy.Source, new(copy.Path, copy.Conditions, new(RemoveLocation: copy.RemoveLocation))));

    // Without the read scope, a key could move a private image to a path that is served without signatures.
    public Task MoveAsync(HttpContext context) => HandleAsync(context, async text =>
        CopyRequest.Parse(text, isMove: true, out var move) ?? CallerGate.Check(context, KeyScopes.OriginalsRead)
        ?? CallerGate.Check(context, KeyScopes.OriginalsDelete) ?? await MoveAsync(context, move));

    public Task DeletePrefixAsync(HttpContext context) => HandleAsync(context, async text =>
    {
        var prefix = "";
        return DeletionFields.Read(text, ref prefix) ?? (prefix.Length == 0
            ? OriginalRequest.BadParameter("prefix", "the start of a path, such as shoes/")
            : await writer.DeletePrefixAsync(context, prefix));
    });

    private Task HandleAsync(HttpContext context, Func<ReadOnlyMemory<byte>, Task<Problem?>> handle) =>
        errors.HandleAsync(context, JobCall.Originals, async _ =>
        {
            using var deadline = new RequestDeadline(
                convert.Value.BodyTimeout, time, context.RequestAborted, CancellationToken.None);
            var (text, unreadable) = await JsonBody.ReadAsync(context, body, deadline.Token);
            return unreadable ?? await handle(text);
        });

    // The file is copied because the sweep assumes that a file stays at the path that its upload announced.
    private async Task<Problem?> MoveAsync(HttpContext context, CopyRequest move)
    {
        var (caller, aborted) = (AuthenticatedCaller.From(context).Caller, context.RequestAborted);
        var (library, request) = (libraries.Select(caller), OriginalRequest.HashIdempotencyKey(context.Request));
        if (request is not null && await library.FindAsync(caller.Tenant, move.Path, aborted) is { } moved
            && moved.Request == request)
        {
            await OriginalResponse.SendAsync(context, moved, isNew: false);
            return null;
        }
        if (await library.FindAsync(caller.Tenant, OriginalPath.FromSource(move.Source)!, aborted) is not { } source)
            return Problem.Create(OriginalProblems.NotFound);
        using var admitted = gate.Enter(caller, Lane.Bulk, source.Bytes, SubmitEndpoint.UnlimitedWait, out var refusal);
        if ((refusal ?? admitted!.Pin()) is { } rejection) return rejection;
        var upload = OriginalUpload.From(source, move.Path, await library.ReadAsync(caller.Tenant, source, aborted));
        return await writer.PutAsync(
            context, upload with { MovedFrom = source, Request = request }, move.Conditions, claim: null);
    }
}
