using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.Options;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Health;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Stands where the gate of callers stands for other addresses: reads the URLs of pictures, which are all that no other
/// address has taken, finds out whose they are and whether they are signed. Nothing is fetched, counted or admitted
/// before.
/// </summary>
internal sealed class ImageUrlGate(
    ImageUrlEndpoint endpoint, ImageUrlOwners owners, IOptions<ImageServingOptions> options, TimeProvider time)
{
    private const string Allowed = "GET, HEAD, OPTIONS";

    // Addresses below these are the service's own, those too that there are not.
    private static readonly string[] ReservedPrefixes = ["/v1/", "/health/", "/docs/", "/openapi/", "/metrics/"];

    // Logs and metrics name it by its pattern, as the path is the caller's.
    private readonly RouteEndpoint _endpoint = new(
        endpoint.HandleAsync, RoutePatternFactory.Parse("/{signature}/{**picture}"), order: 0,
        EndpointMetadataCollection.Empty, "Picture");

    /// <summary>Goes on with a request, or refuses it.</summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var began = time.GetTimestamp();
        if (context.GetEndpoint() is not null || GetRawTarget(context) is not { } path) return next(context);
        context.SetEndpoint(_endpoint);
        if (HttpMethods.IsOptions(context.Request.Method)) return RespondToOptions(context.Response);
        var owner = owners.Find(context.Request.Host.Host.ToLowerInvariant(), ref path, out var problem);
        if (owner is null) return ProblemWriter.WriteAsync(context, problem!);
        var request = path.StartsWith(InfoUrlReader.Prefix + "/", StringComparison.Ordinal)
            ? ReadInfo(path[InfoUrlReader.Prefix.Length..], owner, out problem)
            : Read(context.Request.Headers, path, owner, out problem);
        if (request is null) return ProblemWriter.WriteAsync(context, problem!);
        EdgeResponseClassifier.Include(context);
        context.Features.Set(request);
        context.Features.Set(new AuthenticatedCaller(owner.Caller, time.GetElapsedTime(began)));
        return next(context);
    }

    private static Task RespondToOptions(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status204NoContent;
        response.Headers.Allow = Allowed;
        return Task.CompletedTask;
    }

    // The raw target: a path that was decoded no longer tells what was signed. Null: it is no picture's.
    private static string? GetRawTarget(HttpContext context)
    {
        var method = context.Request.Method;
        if (!HttpMethods.IsGet(method) && !HttpMethods.IsHead(method) && !HttpMethods.IsOptions(method)) return null;
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (!target.StartsWith('/'))
        {
            // As proxies are asked: scheme and host stand before the path.
            var authority = target.IndexOf("://", StringComparison.Ordinal);
            var slash = authority < 0 ? -1 : target.IndexOf('/', authority + 3);
            if (slash < 0) return null;
            target = target[slash..];
        }
        var isTaken = Array.Exists(
            ReservedPrefixes, taken => target.StartsWith(taken, StringComparison.OrdinalIgnoreCase));
        return isTaken || target.IndexOf('/', 1) < 0 ? null : target;
    }

    private ImageRequest? Read(IHeaderDictionary headers, string path, ImageUrlOwner owner, out Problem? problem)
    {
        if (VerifySignature(path, owner, out problem) is not { } signed) return null;
        var hints = options.Value.ClientHints ? ClientHints.From(headers) : null;
        var reading = ImageUrlReader.Read(signed, hints?.Apply(owner.Rules) ?? owner.Rules);
        problem = Check(reading);
        if (problem is not null) return null;
        var url = reading.Url!;
        var isOpen = url.Negotiable.Count > 0 && !url.IsRaw;
        var accept = isOpen ? NormalizeAccept(headers.Accept.ToString(), url.Negotiable) : "";
        var hinted = hints is not null && ClientHints.AffectResult(path, owner.Rules);
        return new(owner, url, accept, (isOpen, hinted) switch
        {
            (true, true) => "Accept, " + ClientHints.Names,
            (true, false) => "Accept",
            (false, true) => ClientHints.Names,
            _ => "",
        });
    }

    private ImageRequest? ReadInfo(string path, ImageUrlOwner owner, out Problem? problem)
    {
        if (VerifySignature(path, owner, out problem) is not { } signed) return null;
        var (info, refusal) = InfoUrlReader.Read(signed, owner.Rules);
        problem = Check(refusal, info?.ExpiresAt);
        return problem is null ? ImageRequest.ForInfo(owner, info!) : null;
    }

    // Headers that choose alike become alike.
    private static string NormalizeAccept(string accept, IReadOnlyList<ImageFormat> formats) => string.Join(
        ", ", formats.Where(format => AcceptNegotiation.Accepts(accept, format)).Select(format => format.MediaType()));

    // Nothing is decrypted before: how long that takes would tell strangers which sources open with the key. What names
    // no source is no picture's URL, signed or not.
    private SignedPath? VerifySignature(string path, ImageUrlOwner owner, out Problem? problem)
    {
        problem = null;
        if (SignedPath.Read(path) is { } signed && owner.Accepts(signed, options.Value.SignatureSize)) return signed;
        var refusal = ImageUrlReader.Read(path, owner.Rules with { SourceKey = null }).Refusal;
        problem = refusal is { Option: "path" or "source" }
            ? ImageUrlProblems.From(refusal)
            : Problem.Create(ImageUrlProblems.SignatureInvalid);
        return null;
    }

    private Problem? Check(ImageUrlResult reading) => Check(reading.Refusal, reading.Url?.ExpiresAt);

    private Problem? Check(ImageUrlError? refusal, DateTimeOffset? end)
    {
        if (refusal is not null) return ImageUrlProblems.From(refusal);
        return end <= time.GetUtcNow() ? ImageUrlProblems.ForExpiredUrl(end.Value) : null;
    }
}
