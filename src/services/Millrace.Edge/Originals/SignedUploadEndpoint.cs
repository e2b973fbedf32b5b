using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Regions;

namespace Millrace.Edge.Originals;

/// <summary>
/// Handles <c>PUT /v1/signed-uploads?token=…</c>. The upload is authorized as if the API key that requested the URL
/// had sent it, so revoking the key or suspending the tenant also disables the URL.
/// </summary>
internal sealed class SignedUploadEndpoint(
    UploadTokens tokens, OriginalUploader uploader, ICallerSource callers, RateGate rates, IRegionDirectory regions,
    TimeProvider time)
{
    public const string Path = "/v1/signed-uploads";
    public const string Token = "token";

    public async Task<ApiResponse> HandleAsync(ApiRequest call)
    {
        var context = call.Context;
        var grant = await tokens.UnprotectAsync(context.Request.Query[Token].ToString(), context.RequestAborted);
        if (grant is null) return Reject(OriginalProblems.UploadUrlInvalid);
        if (grant.ExpiresAt <= time.GetUtcNow()) return Reject(OriginalProblems.UploadUrlExpired);
        var found = await FindCallerAsync(context, grant);
        if (!found.IsSuccess) return found.Error with { ClosesConnection = true };
        var caller = found.Value;
        if (regions.CheckResidency(caller) is { } problem) return problem with { ClosesConnection = true };
        context.Features.Set(new AuthenticatedCaller(caller, TimeSpan.Zero));
        if (rates.Check(context, caller) is { } limited) return limited;
        var conditions = OriginalRequest.ReadConditions(context.Request.Headers);
        if (!conditions.IsSuccess) return conditions.Error;

        // The URL identifies the upload, so a repeated file does not conflict with its own result.
        _ = context.Request.Headers.TryAdd(IdempotencyKey.Name, context.Request.Query[Token]);
        return OriginalResponse.From(await uploader.UploadAsync(call, grant.ToOrder(conditions.Value)));
    }

    private async Task<Result<Caller, Problem>> FindCallerAsync(HttpContext context, UploadGrant grant)
    {
        if (callers is not ApiKeyCallerSource keys) return new Caller(grant.Tenant, null, KeyScopes.Jobs, null, null);
        if (!KeyHash.TryParse(grant.KeyHash, out var hash)) return Reject(OriginalProblems.UploadUrlInvalid);
        var result = await keys.ReadAsync(context, hash);
        return result.Error?.Kind == ProblemKinds.KeyUnknown
            ? Reject(OriginalProblems.UploadUrlInvalid, "The API key that requested the URL is no longer valid.")
            : result;
    }

    private static Problem Reject(ProblemKind kind, string found = "") =>
        Problem.Create(kind, found) with { ClosesConnection = true };
}
