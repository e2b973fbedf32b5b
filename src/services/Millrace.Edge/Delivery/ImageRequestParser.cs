using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Options;
using Millrace.Edge.Http.Health;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Urls;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Turns an HTTP request into an <see cref="ImageRequest"/>, after verifying its signature and expiration.
/// </summary>
internal sealed class ImageRequestParser(
    OwnerPolicies owners, IOptions<ImageServingOptions> options, IOptions<ImageInfoOptions> info, TimeProvider time,
    IWorkerBuilds? workers = null)
{
    private static readonly string[] ReservedPrefixes = [.. DialectSettingsCheck.ReservedPrefixes];

    private readonly RecentRequests _recent = new();

    /// <summary>
    /// Returns the request target without decoding it, because decoding would change the signed text. Returns null if
    /// the request cannot be for an image URL.
    /// </summary>
    public string? GetRawTarget(HttpContext context)
    {
        var method = context.Request.Method;
        if (!HttpMethods.IsGet(method) && !HttpMethods.IsHead(method) && !HttpMethods.IsOptions(method)) return null;
        var target = RemoveAuthority(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        foreach (var prefix in ReservedPrefixes)
        {
            if (target.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)) return null;
        }
        return target.IndexOf('/', 1) >= 0 || AllowsSingleSegment(context.Request, target) ? target : null;
    }

    /// <summary>Returns the request, or null and an error.</summary>
    public ParsedRequest? Parse(HttpRequest http, string target, out Problem? problem)
    {
        if (owners.Find(http.Host.Host.ToLowerInvariant(), ref target, out problem) is not { } owner) return null;
        http.HttpContext.Features.Set<IProblemFormatter>(owner);
        var accept = http.Headers.Accept.ToString();
        var parsed = _recent.Find(owner, target, accept);
        if (parsed is null)
        {
            if (Parse(http.Headers, target, owner, out problem) is not { } request) return null;
            parsed = new(request, CacheKey.Compute(request));
            // With client hints, the result also depends on other headers.
            if (!options.Value.ClientHints) _recent.Add(target, accept, parsed);
        }
        problem = CheckExpiration(parsed.Request.Url);
        return problem is null ? parsed : null;
    }

    private ImageRequest? Parse(IHeaderDictionary headers, string target, OwnerPolicy owner, out Problem? problem)
    {
        var rules = options.Value.ClientHints ? ClientHints.From(headers).Apply(owner.Rules) : owner.Rules;
        var result = owner.Mount.Parse(target, owner.Signing, rules);
        var request = result switch
        {
            ParsedImageUrl image => Negotiate(headers, target, owner, image.Url),
            ParsedInfoUrl parsed when info.Value.IsEnabled(owner.Rules) => ImageRequest.ForInfo(owner, parsed.Url),
            _ => null,
        };
        problem = request is null ? ToProblem(result) : null;
        return request;
    }

    private bool AllowsSingleSegment(HttpRequest http, string target) =>
        owners.Find(http.Host.Host.ToLowerInvariant(), ref target, out _)?.Mount.Dialect.AllowsSingleSegment == true;

    // A request to a proxy has the scheme and the host before the path.
    private static string RemoveAuthority(string target)
    {
        if (target.StartsWith('/')) return target;
        var authority = target.IndexOf("://", StringComparison.Ordinal);
        var path = authority < 0 ? -1 : target.IndexOf('/', authority + 3);
        return path < 0 ? "/" : target[path..];
    }

    private ImageRequest Negotiate(IHeaderDictionary headers, string target, OwnerPolicy owner, ImageUrl url)
    {
        var usesAccept = url.Negotiable.Count > 0 && !url.IsRaw;
        var vary = (usesAccept, options.Value.ClientHints && DependsOnHints(target, owner)) switch
        {
            (true, true) => "Accept, " + ClientHints.Names,
            (true, false) => "Accept",
            (false, true) => ClientHints.Names,
            _ => "",
        };
        return new(owner, url, usesAccept ? NormalizeAccept(headers.Accept.ToString(), url.Negotiable) : "", vary);
    }

    private static bool DependsOnHints(string target, OwnerPolicy owner)
    {
        return GetTransform(ClientHints.Sample.Apply(owner.Rules)) != GetTransform(owner.Rules);

        Transform? GetTransform(ImageUrlRules rules) =>
            (owner.Mount.Dialect.Parse(target, owner.Signing, rules) as ParsedImageUrl)?.Url.Transform;
    }

    // Accept headers that select the same format share a cache entry. WebP is included even if it is not negotiable,
    // because a WebP source keeps its format only for clients that accept it.
    private string NormalizeAccept(string accept, IReadOnlyList<ImageFormat> formats) => string.Join(
        ", ",
        formats.Union([ImageFormat.Webp]).Where(AcceptHeader.Parse(accept).Lists).Where(CanWrite)
            .Select(ImageFormats.MediaType));

    // The JPEG XL encoder is optional. Without it, the client gets the next format that it accepts.
    private bool CanWrite(ImageFormat format) => workers is null || KernelBuild.CanWrite(workers.Builds, format);

    private static Problem ToProblem(UrlParseResult result) => result switch
    {
        InvalidUrl invalid => ImageUrlProblems.From(invalid.Error),
        ParsedInfoUrl => ImageUrlProblems.ForDisabledInfo(),
        SignatureRequired => ImageUrlProblems.ForMissingSignature(),
        _ => Problem.Create(ImageUrlProblems.SignatureInvalid),
    };

    private Problem? CheckExpiration(ImageUrl url) =>
        url.ExpiresAt is { } end && end <= time.GetUtcNow() ? ImageUrlProblems.ForExpiredUrl(end) : null;
}
