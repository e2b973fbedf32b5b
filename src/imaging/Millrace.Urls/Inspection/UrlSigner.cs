using System.Globalization;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Mounting;

namespace Millrace.Urls.Inspection;

/// <summary>Builds and signs image URLs. A URL that the server would reject is not signed.</summary>
public static class UrlSigner
{
    /// <summary>Returns the URL that a request describes, before it is signed.</summary>
    /// <param name="publicUrl">The server's public URL, or null if it is unknown.</param>
    /// <param name="error">The reason that the request is invalid, or null.</param>
    public static UrlLocation? Locate(SignUrlRequest request, UrlOwner owner, string? publicUrl, out string? error)
    {
        error = Check(request);
        if (error is not null) return null;
        var baseUrl = request.BaseUrl ?? publicUrl;
        var origin = UrlLocation.GetOrigin(baseUrl, owner.PathPrefix);
        if (request.Url is null) return Build(request, owner, new(origin, null, ""), out error);
        var given = UrlLocation.Split(request.Url, owner.PathPrefix, baseUrl);
        return given.Origin.Length > 0 && request.BaseUrl is null ? given : given with { Origin = origin };
    }

    /// <summary>Signs a URL. Without a key, the URL is returned unsigned if the owner accepts it that way.</summary>
    public static SigningResult Sign(UrlLocation location, UrlOwner owner)
    {
        if (owner.Find(location) is not { } context) return new SigningResult.Invalid(owner.DescribeMismatch());
        var signing = context.Signing;
        var canSign = context.Dialect.HasSignatures && signing.Pairs.Count > 0;
        var parsed = canSign ? context.ParseAsSigned() : context.ParseAsServed();
        if (Check(parsed, context) is { } error) return new SigningResult.Invalid(error + context.ExplainModel(parsed));
        if (!canSign) return LeaveUnsigned(context);
        var path = context.GetPath(context.Dialect.Sign(context.UnsignedTarget, signing));
        return new SigningResult.Done(new(location.Origin + path, path, IsSigned: true) { Pair = signing.Pairs[0].Id });
    }

    private static SigningResult LeaveUnsigned(UrlContext context)
    {
        if (context.Dialect.HasSignatures && !context.Signing.AllowsUnsigned) return new SigningResult.NoKey();
        var path = context.GetPath(context.UnsignedTarget);
        return new SigningResult.Done(new(context.Location.Origin + path, path, IsSigned: false));
    }

    private static string? Check(UrlParseResult parsed, UrlContext context) => parsed switch
    {
        ParsedImageUrl image => CheckSource(image.Url.Source, context),
        ParsedInfoUrl info => CheckSource(info.Url.Source, context),
        SourceOutsideMount => UrlModelHints.OutsideMount,
        SignatureRequired => UrlModelHints.SignatureRequired,
        InvalidUrl invalid => invalid.Error.ToString(),
        _ => "The URL has no source after its signature.",
    };

    private static string? CheckSource(string source, UrlContext context) => context.Mounted.AllowsSource(source)
        ? null
        : $"The source '{source}' is not in the allowed sources. Add it there, or use another source.";

    private static string? Check(SignUrlRequest request) => request switch
    {
        { Url: null, Source: null } => "Specify either 'source' or 'url'.",
        { Url: not null } and not { Source: null, Preset: null, Transform: null, Options: null, ExpiresAt: null } =>
            "'url' cannot be combined with 'source', 'preset', 'transform', 'options' or 'expiresAt'.",
        { BaseUrl: { } text } when !IsBaseUrl(text) =>
            "'baseUrl' must be an HTTP or HTTPS URL without a query, such as https://img.example.com.",
        _ => null,
    };

    /// <summary>Returns whether a text is an HTTP or HTTPS URL to which a path can be appended.</summary>
    public static bool IsBaseUrl(string text) => IsPathText(text)
        && Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https";

    // Clients would encode or remove the other characters, which would invalidate the signature.
    private static bool IsPathText(string text) => text.All(letter =>
        char.IsAsciiLetterOrDigit(letter) || "-._~!$&'()*+,;=:@%/[]".Contains(letter, StringComparison.Ordinal));

    private static UrlLocation? Build(SignUrlRequest request, UrlOwner owner, UrlLocation at, out string? error)
    {
        var served = owner.Dialects.Where(each => each.Mount.Dialect == UrlDialects.Default
            && each.Mount.Matches(at.Host, each.Mount.PathPrefix + "/"));
        var found = served.OrderBy(each => IsOutside(request.Source!, each.Rules.BaseUrl)).FirstOrDefault();
        if (found is null)
        {
            error = "No imgproxy URLs are served at this host name. Pass a URL of a served dialect as 'url'.";
            return null;
        }
        List<string> options = [];
        error = AddTransform(request, found.Rules, options)
            ?? AddOptions(request.Options ?? "", found.Rules, options);
        if (error is not null) return null;
        if (request.ExpiresAt is { } end)
            options.Add("exp:" + end.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture));
        var path = string.Concat(options.Select(option => option + "/"))
            .Replace(":", found.Rules.ArgumentSeparator, StringComparison.Ordinal);
        return at with { Target = $"{found.Mount.PathPrefix}/unsafe/{path}plain/{EscapeSource(request.Source!)}" };
    }

    // A mount would append such a source to its base URL.
    private static bool IsOutside(string source, string baseUrl) =>
        source.Contains("://", StringComparison.Ordinal) && !source.StartsWith(baseUrl, StringComparison.Ordinal);

    private static string? AddTransform(SignUrlRequest request, ImageUrlRules rules, List<string> options)
    {
        var query = GetQuery(request);
        var parsing = PresetParser.Parse(query, rules.Presets);
        if (!parsing.IsSuccess) return parsing.Error.ToString();

        // A URL that names its presets follows their changes. Overrides need the presets' values to be exact.
        if (query.Split('&', '=') is [PresetParser.Parameter, var names])
        {
            options.Add((rules.OnlyPresets ? "" : "pr:") + Uri.UnescapeDataString(names).Replace(',', ':'));
            return null;
        }
        var (transform, namesPosition) = parsing.Value;
        if (transform.HasImageWatermark() && !TransformParser.Parse(query).IsSuccess)
            return "A preset with an image watermark cannot be combined with a transform. Use 'options' instead.";
        var isOriginal = new[] { request.Source, rules.BaseUrl }
            .Any(url => url?.StartsWith("original:", StringComparison.Ordinal) == true);
        var written = UrlOptionWriter.Write(transform, isOriginal && namesPosition);
        options.AddRange(written.Options);
        return written.Unsupported.Count == 0
            ? null
            : $"Image URLs have no option for these parameters: {string.Join(", ", written.Unsupported)}. Save the "
                + "transform as a preset, and pass only its name as 'preset'.";
    }

    private static string GetQuery(SignUrlRequest request)
    {
        var transform = request.Transform?.TrimStart('?') ?? "";
        if (request.Preset is not { } names) return transform;
        return $"{PresetParser.Parameter}={Uri.EscapeDataString(names)}&{transform}".TrimEnd('&');
    }

    private static string? AddOptions(string text, ImageUrlRules rules, List<string> options)
    {
        var given = text.Replace(rules.ArgumentSeparator, ":", StringComparison.Ordinal)
            .Split('/', StringSplitOptions.RemoveEmptyEntries);
        options.AddRange(given);
        // A segment without a colon would be read as the start of the source.
        return given.All(option => IsPathText(option) && (rules.OnlyPresets || option.Contains(':')))
            ? null
            : "'options' must be percent-encoded URL options separated by slashes, such as rs:fill:300:200/q:70.";
    }

    // Slashes stay readable, unless a client would remove a dot segment between them.
    private static string EscapeSource(string source) => source.Split('/').Any(segment => segment is "." or "..")
        ? Uri.EscapeDataString(source)
        : Uri.EscapeDataString(source).Replace("%2F", "/", StringComparison.Ordinal)
            .Replace("%3A", ":", StringComparison.Ordinal);
}

/// <summary>The result of <see cref="UrlSigner.Sign"/>.</summary>
public abstract record SigningResult
{
    /// <summary>The URL is ready for use.</summary>
    public sealed record Done(SignedUrl Url) : SigningResult;

    /// <summary>The server would reject the URL even with a valid signature.</summary>
    public sealed record Invalid(string Reason) : SigningResult;

    /// <summary>The URL requires a signature, but its owner has no key.</summary>
    public sealed record NoKey : SigningResult;
}
