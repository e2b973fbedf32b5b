using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Api.Originals;

/// <summary>
/// Handles <c>GET /v1/originals:preview</c>. A preview is cached, purged and metered like the result of an image URL,
/// but is authorized by an API key, and does not depend on the tenant's dialects and presets.
/// </summary>
internal sealed class PreviewEndpoint(
    JobErrorHandler errors, OriginalLibraries libraries, ImageUrlHandler images, ImageLimits limits)
{
    private static readonly Dictionary<string, Transform> Sizes = new(StringComparer.Ordinal)
    {
        ["small"] = TransformParser.Parse("width=400&height=300&fit=cover&format=webp&frames=1").Transform!,
        ["large"] = TransformParser.Parse("width=1600&height=1200&format=webp&frames=1").Transform!,
    };

    public Task HandleAsync(HttpContext context) => errors.HandleAsync(context, JobCall.Originals, ServeAsync);

    private async Task<Problem?> ServeAsync(HttpContext context)
    {
        var (caller, path) = (AuthenticatedCaller.From(context).Caller, context.Request.Query["path"].ToString());
        if ((CallerGate.Check(context, KeyScopes.Convert) ?? OriginalRequest.CheckPath(path)) is { } problem)
            return problem;
        if (!Sizes.TryGetValue((string?)context.Request.Query["size"] ?? "small", out var transform))
            return OriginalRequest.BadParameter("size", "small or large");

        // This read also refreshes the version that image URLs use, which can lag behind a write on another edge.
        var original = await libraries.Select(caller).ResolveAsync(caller.Tenant, path, context.RequestAborted);
        if (original is null) return Problem.Create(OriginalProblems.NotFound);
        var owner = new OwnerPolicy(
            caller, new SigningPolicy([], UrlSignature.BytesMax), ImageUrlRules.Default,
            SourcePolicy.ForTenant([], null), PlanErrors.GetEffectiveLimits(limits, caller.Limits), Fallback: null);
        var url = new ImageUrl { Source = original.Source, Transform = transform, Format = ImageFormat.Webp };
        var request = new ImageRequest(owner, url, Accept: "", Vary: "") { IsPrivate = true };
        await images.RespondAsync(context, new(request, CacheKey.Compute(request)));
        return null;
    }
}
