using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Millrace.Core.Originals;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Serving;

namespace Millrace.Edge.Api.Originals;

/// <summary>Handles <c>PUT</c>, <c>GET</c>, <c>HEAD</c> and <c>DELETE /v1/originals/{path}</c>.</summary>
internal sealed class OriginalEndpoint(
    JobErrorHandler errors, OriginalLibraries libraries, OriginalUploader uploader, OriginalPurger purger)
{
    public Task PutAsync(HttpContext context) => errors.HandleAsync(context, JobCall.Originals, HandlePutAsync);

    public Task GetAsync(HttpContext context) => errors.HandleAsync(context, JobCall.Originals, HandleGetAsync);

    public Task DeleteAsync(HttpContext context) => errors.HandleAsync(context, JobCall.Originals, HandleDeleteAsync);

    private async Task<Problem?> HandlePutAsync(HttpContext context) =>
        OriginalRequest.Read(context, out var path, out var conditions)
        ?? await uploader.UploadAsync(context, path, conditions, long.MaxValue);

    private async Task<Problem?> HandleDeleteAsync(HttpContext context)
    {
        if (OriginalRequest.Read(context, out var path, out var conditions) is { } invalid) return invalid;
        var caller = AuthenticatedCaller.From(context).Caller;
        // The write is not canceled if the client disconnects, so that its purge is not lost.
        var result = await libraries.Select(caller)
            .DeleteAsync(caller.Tenant, path, conditions, CancellationToken.None);
        if (OriginalResponse.ToProblem(result, conditions) is { } rejected) return rejected;
        purger.Add(caller.Tenant, result.Before!);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }

    private async Task<Problem?> HandleGetAsync(HttpContext context)
    {
        if (OriginalRequest.Read(context, out var path, out var conditions) is { } invalid) return invalid;
        var caller = AuthenticatedCaller.From(context).Caller;
        var library = libraries.Select(caller);
        if (await library.FindAsync(caller.Tenant, path, context.RequestAborted) is not { } original)
            return Problem.Create(OriginalProblems.NotFound);
        if (conditions.IfMatch is { } required && !WriteConditions.Matches(required, original))
            return OriginalResponse.PreconditionFailed(original);
        if (conditions.IfNoneMatch is not { } known || !WriteConditions.Matches(known, original))
            return await SendAsync(context, library, caller.Tenant, original);
        SetValidators(context.Response, original);
        context.Response.StatusCode = StatusCodes.Status304NotModified;
        return null;
    }

    private static async Task<Problem?> SendAsync(
        HttpContext context, OriginalLibrary library, string tenant, StoredOriginal original)
    {
        var (response, range) = (context.Response, RequestedRange.Read(context.Request, original.ETag, original.Bytes));
        if (range.IsUnsatisfiable)
        {
            response.Headers.ContentRange = new ContentRangeHeaderValue(original.Bytes).ToString();
            return Problem.Create(ProblemKinds.RangeNotSatisfiable);
        }
        await using var file = HttpMethods.IsHead(context.Request.Method)
            ? null
            : await library.OpenAsync(tenant, original, range.Bytes, context.RequestAborted);
        SetValidators(response, original);
        response.Headers.AcceptRanges = "bytes";
        range.SetContentHeaders(response, original.ContentType, original.Bytes);
        if (file is not null) await StoredBody.CopyAsync(context, file);
        return null;
    }

    private static void SetValidators(HttpResponse response, StoredOriginal original)
    {
        response.Headers.ETag = original.ETag;
        response.Headers.LastModified = HeaderUtilities.FormatDate(original.ModifiedAt);
        response.Headers.CacheControl = "private, no-cache, no-transform";
    }
}
