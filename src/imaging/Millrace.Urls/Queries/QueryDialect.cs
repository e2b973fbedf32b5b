using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Queries;

/// <summary>A dialect whose path names the source, and whose query has the options and the signature.</summary>
public abstract class QueryDialect : IUrlDialect
{
    private const int ParametersMax = 100;

    public abstract string Name { get; }

    public bool HasSignatures => true;

    public bool AllowsSingleSegment => true;

    /// <summary>The name of the parameter that contains the signature.</summary>
    private protected abstract string SignatureName { get; }

    private protected abstract ErrorResponse SignatureError { get; }

    public abstract string GetExample(string path);

    public abstract string? FindContentOption(string ignored);

    public virtual byte[]? DecodeKey(string text) => Encoding.UTF8.GetBytes(text);

    public virtual CachePolicy? GetCachePolicy(ImageUrl url, TimeSpan? ttl, TimeSpan? sourceMaxAge) => null;

    public string Sign(string target, SigningPolicy signing)
    {
        var url = QueryUrl.Split(target).Without(SignatureName);
        return url.Append($"{SignatureName}={ComputeSignature(url, UrlSignature.GetKey(signing.Pairs[0]))}").ToString();
    }

    public UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules)
    {
        if (target.Length > PathSource.TargetLengthMax)
            return Reject("path", target, $"at most {PathSource.TargetLengthMax} characters");
        var signed = QueryUrl.Split(target);
        if (signed.Parameters.Count > ParametersMax)
            return Reject("path", target, $"at most {ParametersMax} parameters");
        var url = signed.Without(SignatureName);
        var signature = signing.Pairs.Count > 0 ? signed.Find(SignatureName) : null;
        if (!IsAuthorized(url, signature, signing, rules)) return new InvalidSignature();
        if (url.Path is not ['/', .., not '/'] || ResolveSource(url.Path[1..], rules.BaseUrl) is not { } source)
        {
            return Reject("source", url.Path, rules.BaseUrl.Length > 0
                ? "the percent-encoded path of a file, without '..'"
                : "a path only after you configure a base URL for the dialect");
        }
        var (options, stamp) = (GetOptions(url), FindStamp(url));
        var result = Build(source, options, rules);
        if (options.CheckAllowed(rules.MountOptions) is { } error) return new InvalidUrl(error);
        if (result is not ParsedImageUrl image) return result;
        var reported = options.Report(image.Url) with { SourceStamp = stamp };
        return image with { Url = reported, IsSigned = signature is not null };
    }

    public ErrorResponse? FormatError(UrlFailure failure) => failure.Kind switch
    {
        UrlFailureKind.InvalidSignature => SignatureError,
        UrlFailureKind.InvalidUrl => new(400, failure.Message),
        _ => null,
    };

    internal static InvalidUrl Reject(string option, string value, string allowed) =>
        new(ImageUrlError.Create(option, value, allowed));

    /// <summary>Returns the request for the source file itself, from which the edge removes the location.</summary>
    private protected static ImageUrl ForFile(string source) =>
        new() { Source = source, Transform = new(), SourceFormats = SourceFormatRules.WholeFile };

    /// <summary>Returns the quality for each format. AVIF looks as good at 64 as the others do at 80.</summary>
    private protected static Dictionary<ImageFormat, int> GetQualities(int quality) => new()
    {
        [ImageFormat.Jpeg] = quality,
        [ImageFormat.Webp] = quality,
        [ImageFormat.Avif] = (int)Math.Round(quality * 64 / 80.0),
    };

    /// <summary>Returns the lowercase hex signature of a URL that has none.</summary>
    private protected abstract string ComputeSignature(QueryUrl url, byte[] key);

    private protected abstract QueryOptions GetOptions(QueryUrl url);

    private protected abstract UrlParseResult Build(string source, QueryOptions options, ImageUrlRules rules);

    /// <inheritdoc cref="ImageUrl.SourceStamp"/>
    private protected virtual string? FindStamp(QueryUrl url) => null;

    /// <param name="path">The percent-encoded path, without its leading slash.</param>
    private protected virtual string? ResolveSource(string path, string baseUrl) =>
        WebUrl.HasParentSegment(path) ? null : RelativeSource.Resolve(path, baseUrl);

    /// <summary>Returns whether a URL may lack its signature even though the mount has a key.</summary>
    private protected virtual bool IsPublic(QueryUrl url, SigningPolicy signing) => false;

    // An application signs the whole path, which includes the mount's prefix unless a proxy has added it.
    private bool IsAuthorized(QueryUrl url, string? signature, SigningPolicy signing, ImageUrlRules rules)
    {
        if (signature is null) return signing.AllowsUnsigned || IsPublic(url, signing);
        return Matches(url)
            || (rules.MountPrefix.Length > 0 && Matches(url with { Path = rules.MountPrefix + url.Path }));

        bool Matches(QueryUrl signed) => signing.Pairs.Any(pair => CryptographicOperations.FixedTimeEquals(
            MemoryMarshal.AsBytes(signature.AsSpan()),
            MemoryMarshal.AsBytes(ComputeSignature(signed, UrlSignature.GetKey(pair)).AsSpan())));
    }
}
