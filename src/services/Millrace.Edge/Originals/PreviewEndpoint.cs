using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Originals;
using Millrace.Urls;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Originals;

/// <summary>
/// Handles <c>GET /v1/originals:preview</c>. A preview is cached, purged and metered like the result of an image URL,
/// but is authorized by an API key, and does not depend on the tenant's dialects and presets.
/// </summary>
internal sealed class PreviewEndpoint(OriginalLibraries libraries, ImageUrlHandler images, ImageLimits limits)
{
    private static readonly Dictionary<string, Transform> Sizes = new(StringComparer.Ordinal)
    {
        ["small"] = TransformParser.Parse("width=400&height=300&fit=cover&format=webp&frames=1").Value!.Transform,
        ["large"] = TransformParser.Parse("width=1600&height=1200&format=webp&frames=1").Value!.Transform,
    };

    public async Task<ApiResponse> HandleAsync(ApiRequest call)
    {
        if (CallerGate.Check(call.Context, KeyScopes.Convert) is { } forbidden) return forbidden;
        var (caller, query) = (call.Caller, call.Http.Query);
        if (!Sizes.TryGetValue((string?)query["size"] ?? "small", out var transform))
            return OriginalRequest.BadParameter("size", "small or large");
        var originals = libraries.Open(caller);
        var isTrashed = query.ContainsKey("id");
        var found = isTrashed
            ? await FindInTrashAsync(originals, query, call.RequestAborted)
            : await FindAsync(originals, query["path"].ToString(), call.RequestAborted);
        if (!found.IsSuccess) return found.Error;
        var (library, original) = found.Value;
        var owner = new OwnerPolicy(
            caller, MountPolicy.Closed, SourcePolicy.ForTenant([], null),
            PlanErrors.GetEffectiveLimits(limits, caller.Limits), Fallback: null);
        var url = new ImageUrl
        {
            Source = original.Source,
            Transform = transform,
            Format = ImageFormat.Webp,
            // The deletion has purged the file's results, and no purge follows when the file leaves the trash.
            BypassesCache = isTrashed,
        };
        var request = new ImageRequest(owner, url, Accept: "", Vary: "")
        {
            IsPrivate = true,
            Original = new(library, caller.Tenant, original),
        };
        await images.RespondAsync(call.Context, new(request));
        return ApiResponse.Written;
    }

    // This read also refreshes the version that image URLs use, which can lag behind a write on another edge.
    private static async Task<Result<LocatedOriginal, Problem>> FindAsync(
        TenantOriginals originals, string path, CancellationToken cancellationToken)
    {
        if (OriginalRequest.CheckPath(path) is { } invalid) return invalid;
        var original = await originals.ResolveAsync(path, cancellationToken);
        return original is null ? Problem.Create(OriginalProblems.NotFound) : original;
    }

    private static async Task<Result<LocatedOriginal, Problem>> FindInTrashAsync(
        TenantOriginals originals, IQueryCollection query, CancellationToken cancellationToken)
    {
        var id = query["id"].ToString();
        if (!TrashedOriginal.IsId(id) || query.ContainsKey("path"))
            return OriginalRequest.BadParameter("id", "the ID of an entry in the trash, without a path");
        var original = await originals.FindInTrashAsync(id, cancellationToken);
        return original is null ? Problem.Create(OriginalProblems.NotInTrash) : original;
    }
}
