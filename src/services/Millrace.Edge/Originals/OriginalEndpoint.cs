using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Net.Http.Headers;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Serving;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>PUT</c>, <c>GET</c>, <c>HEAD</c> and <c>DELETE /v1/originals/{path}</c>.</summary>
internal sealed partial class OriginalEndpoint(
    ApiErrorHandler errors, OriginalLibraries libraries, OriginalUploader uploader, OriginalWriter writer,
    IResponseBodyWriter body, ILogger<OriginalEndpoint> log)
{
    public const string AllowUndecodableName = "allowUndecodable";

    public Task PutAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Originals, HandlePutAsync);

    public Task GetAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Originals, HandleGetAsync);

    public Task DeleteAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Originals, HandleDeleteAsync);

    private async Task<Problem?> HandlePutAsync(HttpContext context)
    {
        if (OriginalRequest.Read(context, out var path, out var conditions) is { } invalid) return invalid;

        // An ETag comes from a read, so it can refer to the NFC form of the path. Other uploads use the exact path.
        if (conditions.IfMatch is not null) path = await CreateFallback(context).ResolveAsync(path);
        if (ReadFlag(context, UploadRules.RemoveLocationName) is not { } removesLocation)
            return OriginalRequest.BadParameter(UploadRules.RemoveLocationName, "true or false");
        if (ReadFlag(context, AllowUndecodableName) is not { } allowsUndecodable)
            return OriginalRequest.BadParameter(AllowUndecodableName, "true or false");
        var order = new UploadOrder(path, conditions, new(RemoveLocation: removesLocation));
        return await uploader.UploadAsync(context, order with { AllowsUndecodable = allowsUndecodable });
    }

    // Returns null if the value is invalid.
    private static bool? ReadFlag(HttpContext context, string name)
    {
        var text = (string?)context.Request.Query[name] ?? bool.FalseString;
        return bool.TryParse(text, out var value) ? value : null;
    }

    private async Task<Problem?> HandleDeleteAsync(HttpContext context)
    {
        if (OriginalRequest.Read(context, out var path, out var conditions) is { } invalid) return invalid;
        path = await CreateFallback(context).ResolveDeletionAsync(path, conditions);
        return await writer.DeleteAsync(context, path, conditions);
    }

    private PathFallback CreateFallback(HttpContext context)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        return new(libraries.Select(caller), caller.Tenant, context.RequestAborted);
    }

    private async Task<Problem?> HandleGetAsync(HttpContext context)
    {
        if (OriginalRequest.Read(context, out var path, out var conditions) is { } invalid) return invalid;
        var caller = AuthenticatedCaller.From(context).Caller;
        var library = libraries.Select(caller);
        if (await library.ResolveAsync(caller.Tenant, path, context.RequestAborted) is not { } original)
            return Problem.Create(OriginalProblems.NotFound);
        if (!conditions.IsUnchanged(original)) return OriginalResponse.PreconditionFailed(original);
        if (conditions.IfNoneMatch is not { } known || !WriteConditions.Matches(known, original))
            return await SendAsync(context, library, caller.Tenant, original);
        SetValidators(context.Response, original);
        context.Response.StatusCode = StatusCodes.Status304NotModified;
        return null;
    }

    private async Task<Problem?> SendAsync(
        HttpContext context, OriginalLibrary library, string tenant, StoredOriginal original)
    {
        var (response, range) = (context.Response, RequestedRange.Read(context.Request, original.ETag, original.Bytes));
        if (range.IsUnsatisfiable)
        {
            response.Headers.ContentRange = new ContentRangeHeaderValue(original.Bytes).ToString();
            return Problem.Create(ProblemKinds.RangeNotSatisfiable);
        }

        // The file is read twice, because the status cannot change once the body has started. For less than half of
        // the file, only its size is verified.
        var isHead = HttpMethods.IsHead(context.Request.Method);
        var isTrusted = isHead || (range.Bytes?.Length < original.Bytes / 2
            && await library.HasFileAsync(tenant, original, context.RequestAborted));
        if (!isTrusted && await library.FindDamageAsync(tenant, original, context.RequestAborted) is { } damage)
        {
            LogDamaged(damage);
            return Problem.Create(OriginalProblems.Corrupt);
        }
        await using var file =
            isHead ? null : await library.OpenAsync(tenant, original, range.Bytes, context.RequestAborted);
        SetValidators(response, original);
        response.Headers.AcceptRanges = "bytes";
        range.SetContentHeaders(response, original.ContentType, original.Bytes);
        if (file is not null) await body.CopyAsync(context, tenant, file);
        return null;
    }

    private static void SetValidators(HttpResponse response, StoredOriginal original)
    {
        response.Headers.ETag = original.ETag;
        response.Headers.LastModified = HeaderUtilities.FormatDate(original.ModifiedAt);
        response.Headers.CacheControl = "private, no-cache, no-transform";
    }

    [LoggerMessage(3165, LogLevel.Error, "A stored original is damaged. {Reason}")]
    private partial void LogDamaged(string reason);
}
