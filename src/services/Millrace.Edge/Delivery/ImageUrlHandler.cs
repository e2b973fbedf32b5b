using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.Options;
using Millrace.Core.Originals;
using Millrace.Edge.Admission;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Responses;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Health;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Serves image URLs. A request is parsed and authorized, and is answered from memory if possible. Otherwise it joins
/// a single flight, in which <see cref="ImagePipeline"/> produces the result for all identical requests.
/// </summary>
internal sealed class ImageUrlHandler(
    ImageRequestParser parser, RateGate rates, ConvertErrorHandler errors, ImageSources sources,
    OriginalResolver originals, WatermarkResolver watermarks, ImagePipeline pipeline, SingleFlight flights,
    CacheRefresher refresher, ImageResponder responder, ImageUrlSecret secret, IOptions<ImageServingOptions> options,
    ConfirmedVersions versions, TimeProvider time)
{
    private const string AllowedMethods = "GET, HEAD, OPTIONS";

    /// <summary>Logs and metrics show this pattern instead of the path. The endpoint is never invoked.</summary>
    public static RouteEndpoint Route { get; } = new(
        _ => Task.CompletedTask, RoutePatternFactory.Parse("/{signature}/{**picture}"), order: 0,
        EndpointMetadataCollection.Empty, "Picture");

    /// <summary>Handles the request if no route has matched it and it has the form of an image URL.</summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetEndpoint() is not null || parser.GetRawTarget(context) is not { } target)
            return next(context);
        context.SetEndpoint(Route);
        if (HttpMethods.IsOptions(context.Request.Method)) return RespondToOptions(context.Response);
        var parsed = Authorize(context, target);
        return parsed.IsSuccess ? RespondAsync(context, parsed.Value) : ProblemWriter.WriteAsync(context, parsed.Error);
    }

    /// <summary>Serves a request that is authorized and within the rate limit.</summary>
    public Task RespondAsync(HttpContext context, ParsedRequest parsed)
    {
        var identity = new RequestIdentity(context.TraceIdentifier, context.Request.Headers.TraceParent.ToString());
        return errors.HandleAsync(
            context, new RequestUsage(parsed.Request.CreateContext(identity), time),
            async (http, usage) => WithDialectStatus(await ServeOrFallBackAsync(http, usage, parsed), parsed.Request));
    }

    // Nothing is fetched, rate-limited or metered until the signature has been verified.
    private Result<ParsedRequest, Problem> Authorize(HttpContext context, string target)
    {
        if (secret.Check(context.Request) is { } denied) return denied;
        var parsed = parser.Parse(context.Request, target);
        if (!parsed.IsSuccess) return parsed;
        var (url, caller) = (parsed.Value.Request.Url, parsed.Value.Request.Owner.Caller);
        RequestLogData.From(context).Source = url.IsSourceEncrypted ? LoggedSource.Encrypted : url.Source;
        EdgeResponseClassifier.Include(context);
        context.Features.Set(new AuthenticatedCaller(caller, TimeSpan.Zero));
        if (rates.Check(context, caller) is { } limited) return limited;
        return parsed;
    }

    // Usage and metrics record the status code that the client receives.
    private static Problem? WithDialectStatus(Problem? problem, ImageRequest request) =>
        problem is not null && request.Owner.Format(problem) is { } text
            ? problem with { Kind = problem.Kind with { Status = text.Status } }
            : problem;

    private static Task RespondToOptions(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status204NoContent;
        response.Headers.Allow = AllowedMethods;
        return Task.CompletedTask;
    }

    private async Task<Problem?> ServeOrFallBackAsync(
        HttpContext context, RequestUsage usage, ParsedRequest parsed)
    {
        if (await ServeAsync(context, usage, parsed) is not { } problem) return null;
        problem = ImageUrlProblems.AdaptForImageUrl(problem);
        if (!ImageUrlProblems.AllowsFallback(problem)) return problem;
        if (parsed.Request.Url.ErrorRedirect is { } location && problem.Kind.Code != ProblemKinds.SourceRefused.Code)
            return ImageUrlProblems.Redirect(problem, location);
        if (parsed.Request.GetFallback() is not { } fallback) return problem;
        RequestLogData.From(context).UsesFallback = true;
        var status = options.Value.FallbackStatus == 0 ? problem.Kind.Status : options.Value.FallbackStatus;
        if (fallback.Owner.Sources.IsServer) fallback = fallback with { Status = status };
        return await ServeAsync(context, usage, new(fallback)) is null ? null : problem;
    }

    private async Task<Problem?> ServeAsync(HttpContext context, RequestUsage usage, ParsedRequest parsed)
    {
        // Sources are authorized before the lookup, because the policy may have changed since a result was cached.
        if (!sources.IsSourceAllowed(parsed.Request.Source)) return SourceProblems.NotAllowed();
        var resolution = await ResolveAsync(parsed.Request, context.RequestAborted);
        if (resolution.Value is not { } request) return resolution.Error;

        var key = parsed.GetKey(request);
        var conditions = request.Status == StatusCodes.Status200OK
            ? Preconditions.From(context.Request.Headers, request)
            : default;
        using var shared = pipeline.FindInMemory(request, key) is { } hit
            ? SharedResult.Own(hit)
            : await flights.RunAsync(
                new(request, key, new(usage.Call.RequestId, usage.Call.TraceParent), conditions)
                {
                    Times = StageTimes.GetOrStart(context, time),
                },
                context.RequestAborted);

        if (shared.Result is ImageResult.Ready { Status: CacheStatus.Stale }) refresher.Start(request, key);
        return await responder.RespondAsync(context, usage, request, conditions, shared);
    }

    // Adds the parts of the cache key that the URL does not contain.
    private async ValueTask<Result<ImageRequest, Problem>> ResolveAsync(
        ImageRequest request, CancellationToken cancellationToken)
    {
        var confirmed = await versions.ConfirmAsync(request, cancellationToken);
        if (!confirmed.IsSuccess) return confirmed.Error;
        if (!confirmed.Value) request = request with { IsVersionUnconfirmed = true };

        // A preview has already selected its original, which can be in the trash.
        if (request.Original is null && OriginalPath.IsSource(request.Url.Source))
        {
            var original = await originals.ResolveAsync(request.Owner.Caller, request.Url.Source, cancellationToken);
            if (!original.IsSuccess) return original.Error;
            request = request with { Original = original.Value };
        }
        if (request.Original?.Stored.FocalPoint is { } point)
            request = request with { Url = request.Url.WithFocalPoint(point) };
        return await watermarks.ResolveAsync(request, cancellationToken);
    }
}
