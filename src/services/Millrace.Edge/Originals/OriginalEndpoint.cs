using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Net.Http.Headers;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Serving;
using Millrace.Edge.UploadEvents;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>PUT</c>, <c>GET</c>, <c>HEAD</c> and <c>DELETE /v1/originals/{path}</c>.</summary>
internal sealed partial class OriginalEndpoint(
    OriginalLibraries libraries, OriginalUploader uploader, OriginalWriter writer, IResponseBodyWriter body,
    FollowUpReader followUps, ILogger<OriginalEndpoint> log)
{
    public const string AllowUndecodableName = "allowUndecodable";

    public async Task<ApiResponse> PutAsync(ApiRequest call)
    {
        var target = OriginalRequest.Read(call.Context);
        if (!target.IsSuccess) return target.Error;
        var (path, conditions) = target.Value;

        // An ETag comes from a read, so it can refer to the NFC form of the path. Other uploads use the exact path.
        if (conditions.IfMatch is not null) path = await CreateFallback(call).ResolveAsync(path);
        if (ReadFlag(call, UploadRules.RemoveLocationName) is not { } removesLocation)
            return OriginalRequest.BadParameter(UploadRules.RemoveLocationName, "true or false");
        if (ReadFlag(call, AllowUndecodableName) is not { } allowsUndecodable)
            return OriginalRequest.BadParameter(AllowUndecodableName, "true or false");
        var followUp = followUps.Read(call.Context, path);
        if (!followUp.IsSuccess) return followUp.Error with { ClosesConnection = true };
        var order = new UploadOrder(path, conditions, new(RemoveLocation: removesLocation))
        {
            AllowsUndecodable = allowsUndecodable,
            FollowUp = followUp.Value,
        };
        return OriginalResponse.From(await uploader.UploadAsync(call, order));
    }

    // Returns null if the value is invalid.
    private static bool? ReadFlag(ApiRequest call, string name)
    {
        var text = call.GetQueryValue(name) ?? bool.FalseString;
        return bool.TryParse(text, out var value) ? value : null;
    }

    public async Task<ApiResponse> DeleteAsync(ApiRequest call)
    {
        var target = OriginalRequest.Read(call.Context);
        if (!target.IsSuccess) return target.Error;
        var (path, conditions) = target.Value;
        path = await CreateFallback(call).ResolveDeletionAsync(path, conditions);
        return await writer.DeleteAsync(call.Caller, path, conditions) ?? ApiResponse.NoContent;
    }

    private PathFallback CreateFallback(ApiRequest call) => new(libraries.Open(call.Caller), call.RequestAborted);

    public async Task<ApiResponse> GetAsync(ApiRequest call)
    {
        var target = OriginalRequest.Read(call.Context);
        if (!target.IsSuccess) return target.Error;
        var (path, conditions) = target.Value;
        if (await libraries.Open(call.Caller).ResolveAsync(path, call.RequestAborted) is not var (library, original))
            return Problem.Create(OriginalProblems.NotFound);
        if (!conditions.IsUnchanged(original)) return OriginalResponse.PreconditionFailed(original);
        if (conditions.IfNoneMatch is not { } known || !WriteConditions.Matches(known, original))
            return await SendAsync(call, library, call.Tenant, original);
        SetValidators(call.Context.Response, original);
        call.Context.Response.StatusCode = StatusCodes.Status304NotModified;
        return ApiResponse.Written;
    }

    private async Task<ApiResponse> SendAsync(
        ApiRequest call, OriginalLibrary library, string tenant, StoredOriginal original)
    {
        var response = call.Context.Response;
        var range = RequestedRange.Read(call.Http, original.ETag, original.Bytes);
        if (range.IsUnsatisfiable)
        {
            response.Headers.ContentRange = new ContentRangeHeaderValue(original.Bytes).ToString();
            return Problem.Create(ProblemKinds.RangeNotSatisfiable);
        }

        // The file is read twice, because the status cannot change once the body has started. For less than half of
        // the file, only its size is verified.
        var isHead = HttpMethods.IsHead(call.Http.Method);
        var isTrusted = isHead || (range.Bytes?.Length < original.Bytes / 2
            && await library.HasFileAsync(tenant, original, call.RequestAborted));
        if (!isTrusted && await library.FindDamageAsync(tenant, original, call.RequestAborted) is { } damage)
        {
            LogDamaged(damage);
            return Problem.Create(OriginalProblems.Corrupt);
        }
        await using var file =
            isHead ? null : await library.OpenAsync(tenant, original, range.Bytes, call.RequestAborted);
        SetValidators(response, original);
        response.Headers.AcceptRanges = "bytes";
        range.SetContentHeaders(response, original.ContentType, original.Bytes);
        if (file is not null) await body.CopyAsync(call.Context, tenant, file);
        return ApiResponse.Written;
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
