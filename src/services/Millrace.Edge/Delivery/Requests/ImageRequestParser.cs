using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Health;
using Millrace.Edge.Http.Telemetry;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Urls;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery.Requests;

/// <summary>
/// Turns an HTTP request into an <see cref="ImageRequest"/>, after verifying its signature and expiration.
/// </summary>
internal sealed class ImageRequestParser(
    OwnerPolicies owners, IOptions<ImageServingOptions> options, IOptions<ImageInfoOptions> info, TimeProvider time,
    IWorkerBuilds? workers = null, PrivateHosts? privateHosts = null)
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

    public Result<ParsedRequest, Problem> Parse(HttpRequest http, string rawTarget)
    {
        var found = owners.Find(GetHost(http), rawTarget);
        if (!found.IsSuccess) return found.Error;
        var (owner, target) = found.Value;
        http.HttpContext.Features.Set<IProblemFormatter>(owner);
        var accept = http.Headers.Accept.ToString();
        var parsed = _recent.Find(owner, target, accept);
        if (parsed is null)
        {
            var request = Parse(http, target, owner);
            if (!request.IsSuccess) return request.Error;
            parsed = new(request.Value);
            // With client hints, the result also depends on other headers.
            if (!options.Value.ClientHints) _recent.Add(target, accept, parsed);
        }
        if (CheckExpiration(parsed.Request.Url) is { } expired) return expired;
        return parsed;
    }

    /// <summary>Returns every <see cref="ImageRequest.Accept"/> that a browser's request for a URL can have.</summary>
    public IEnumerable<string> ListAccepts(ImageUrl url)
    {
        if (url.Negotiable.Count == 0) return [""];
        List<ImageFormat[]> subsets = [[]];
        foreach (var format in GetRelevantFormats(url.Negotiable))
            subsets.AddRange(subsets.ConvertAll<ImageFormat[]>(subset => [.. subset, format]));

        // Every browser that accepts AVIF or JPEG XL also accepts WebP.
        return subsets.Where(subset => subset.Length == 0 || subset.Contains(ImageFormat.Webp)).Select(FormatAccept);
    }

    private Result<ImageRequest, Problem> Parse(HttpRequest http, string target, OwnerPolicy owner)
    {
        var rules = options.Value.ClientHints ? ClientHints.From(http.Headers).Apply(owner.Rules) : owner.Rules;
        var result = owner.Policy.Parse(target, rules);
        if (result is SourceOutsideMount(var source, var isEncrypted))
            RequestLogData.From(http.HttpContext).Source = isEncrypted ? LoggedSource.Encrypted : source;
        var request = result switch
        {
            ParsedImageUrl image => Negotiate(http.Headers, target, owner, image.Url),
            ParsedInfoUrl parsed when info.Value.IsEnabled(owner.Rules) => ImageRequest.ForInfo(owner, parsed.Url),
            _ => null,
        };
        if (request is null) return ToProblem(result);
        var grant = owner.Policy.GetGrant((ParsedUrl)result);

        // The handler has already checked the secret.
        var isAuthenticated = grant.IsSigned || options.Value.Secret.Length > 0;
        return request with { Grant = grant, IsTrusted = privateHosts is not null && isAuthenticated };
    }

    private bool AllowsSingleSegment(HttpRequest http, string target) =>
        owners.Find(GetHost(http), target) is { IsSuccess: true } found
        && found.Value.Owner.Mount.Dialect.AllowsSingleSegment;

    private static string GetHost(HttpRequest http) => http.Host.Host.TrimEnd('.').ToLowerInvariant();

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
            (owner.Mount.Dialect.Parse(target, owner.Policy.Signing, rules) as ParsedImageUrl)?.Url.Transform;
    }

    // Accept headers that select the same format share a cache entry.
    private string NormalizeAccept(string accept, IReadOnlyList<ImageFormat> formats) =>
        FormatAccept(GetRelevantFormats(formats).Where(AcceptHeader.Parse(accept).Lists));

    // WebP is included even if it is not negotiable, because a WebP source keeps its format only for clients that
    // accept it.
    private IEnumerable<ImageFormat> GetRelevantFormats(IReadOnlyList<ImageFormat> negotiable) =>
        negotiable.Union([ImageFormat.Webp]).Where(CanWrite);

    private static string FormatAccept(IEnumerable<ImageFormat> formats) =>
        string.Join(", ", formats.Select(ImageFormats.MediaType));

    // The JPEG XL encoder is optional. Without it, the client gets the next format that it accepts.
    private bool CanWrite(ImageFormat format) => workers is null || KernelBuild.CanWrite(workers.Builds, format);

    private static Problem ToProblem(UrlParseResult result) => result switch
    {
        InvalidUrl invalid => ImageUrlProblems.From(invalid.Error),
        ParsedInfoUrl => ImageUrlProblems.ForDisabledInfo(),
        SignatureRequired => SourceProblems.NotAllowed() with { Detail = UrlModelHints.SignatureRequired },
        SourceOutsideMount => SourceProblems.NotAllowed() with { Detail = UrlModelHints.OutsideMount },
        _ => Problem.Create(ImageUrlProblems.SignatureInvalid),
    };

    private Problem? CheckExpiration(ImageUrl url) =>
        url.ExpiresAt is { } end && end <= time.GetUtcNow() ? ImageUrlProblems.ForExpiredUrl(end) : null;
}
