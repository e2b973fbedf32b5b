using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Queries;
using Millrace.Urls.Signing;

namespace Millrace.Urls.ImageSharp;

/// <summary>The URLs of ImageSharp.Web and Umbraco: <c>/media/photo.jpg?width=300&amp;rmode=max</c>.</summary>
public sealed partial class ImageSharpDialect : QueryDialect
{
    private const int DefaultQuality = 75;

    private static readonly TimeSpan DefaultTtl = TimeSpan.FromDays(7);
    private static readonly SourceFormatRules SourceFormats = new() { KeepsSvg = true };

    /// <summary>The names that are signed. A URL without any of them requests the file itself.</summary>
    public static IReadOnlyList<string> Commands { get; } =
        [.. ImageSharpCommands.Resize, "cc", "bgcolor", "format", "quality", "autoorient"];

    public override string Name => "imagesharp";

    private protected override string SignatureName => "hmac";

    private protected override ErrorResponse SignatureError { get; } =
        new(400, "The hmac parameter is missing or invalid. Sign the path and the commands with the secret key.");

    public override string GetExample(string path) => $"/{path}?width=300&height=200";

    public override string? FindContentOption(string ignored) => ignored.Split('=', 2) switch
    {
        ["cc", not ""] or ["order", "cc after padding"] => "cc",
        ["orient", var value] when value.Equals("false", StringComparison.OrdinalIgnoreCase) => "orient",
        _ => null,
    };

    // The secret is binary, and ASP.NET's configuration stores it in Base64.
    public override byte[]? DecodeKey(string text) => Base64.IsValid(text) ? Convert.FromBase64String(text) : null;

    public override CachePolicy? GetCachePolicy(ImageUrl url, TimeSpan? ttl, TimeSpan? sourceMaxAge) =>
        new CachePolicy(ttl ?? DefaultTtl);

    // ImageSharp.Web signs the URL as ASP.NET would encode it, not as it was sent.
    private protected override string ComputeSignature(QueryUrl url, byte[] key)
    {
        var path = EscapedInPath().Replace(Uri.UnescapeDataString(url.Path), part => Uri.EscapeDataString(part.Value));
        var query = string.Join(
            '&', GetCommands(GetOptions(url)).Select(each => $"{each.Key}={UrlEncoder.Default.Encode(each.Value)}"));
        var message = (query.Length == 0 ? path : $"{path}?{query}").ToLowerInvariant();
        return Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(message)));
    }

    private protected override bool IsPublic(QueryUrl url, SigningPolicy signing) =>
        signing.AllowsUnsignedFiles && !GetCommands(GetOptions(url)).Any();

    // Umbraco's cache busters are not signed, so they must not create cache entries.
    private protected override string? FindStamp(QueryUrl url) => url.Find("v") ?? url.Find("rnd");

    private protected override QueryOptions GetOptions(QueryUrl url)
    {
        var options = new QueryOptions();
        foreach (var (name, value, _) in url.Without("v").Without("rnd").Parameters)
            options.Set(name.ToLowerInvariant(), value);
        return options;
    }

    private protected override UrlParseResult Build(string source, QueryOptions options, ImageUrlRules rules)
    {
        DropIfTooLarge(options, "width", rules.MaxSize.Width);
        DropIfTooLarge(options, "height", rules.MaxSize.Height);
        if (!GetCommands(options).Any()) return new ParsedImageUrl(ForFile(source));
        var format = options.Read("format", ParseFormat);
        var quality = options.ReadInteger("quality", 1, 100) ?? DefaultQuality;
        var isJpeg = (format ?? ParseFormat(Path.GetExtension(source))) == ImageFormat.Jpeg;
        var (transform, layout) = ImageSharpCommands.Read(options, isJpeg);
        var negotiable = format is null ? rules.AutoFormats : rules.EnforcedFormats;
        var url = new ImageUrl
        {
            Source = source,
            Transform = CanonicalTransform.Normalize(
                transform with { Format = ImageUrl.ToOutputFormat(format, negotiable.Count > 0) }),
            Layout = layout is { Width: 0, Height: 0, Crop: null } ? null : layout,
            NamesPosition = layout is not { Focus: null, Crop: null } || options.UsedNames.Contains("ranchor"),
            Format = format,
            Negotiable = negotiable,
            PreferredFormats = rules.PreferredFormats,
            Qualities = GetQualities(quality),
            SourceFormats = SourceFormats,
            Choices = rules.Choices,
        };
        return new ParsedImageUrl(url) { Size = new(layout.Width, layout.Height), Quality = quality };
    }

    // Umbraco also drops a side that equals its maximum.
    private static void DropIfTooLarge(QueryOptions options, string name, int max)
    {
        if (max > 0 && options.Peek(name) is { } text && UrlNumbers.ParseReal(text) >= max) options.Drop(name);
    }

    private static IEnumerable<KeyValuePair<string, string>> GetCommands(QueryOptions options) =>
        options.All.Where(each => Commands.Contains(each.Key));

    private static ImageFormat? ParseFormat(string extension) => ImageFormats.FromExtension(extension.TrimStart('.'))
        is { } format && ImageFormats.OutputFormats.Contains(format) ? format : null;

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})|[^-A-Za-z0-9._~!$&'()*+,;=:@/%]+")]
    private static partial Regex EscapedInPath();
}
