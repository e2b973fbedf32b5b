using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Millrace.Client;

/// <summary>Builds and signs image URLs, without sending requests. Thread-safe.</summary>
public sealed class ImageUrlBuilder
{
    private static readonly ImageUrlOptions NoOptions = new();
    private readonly string _prefix;
    private readonly byte[] _key;
    private readonly byte[] _salt;
    private readonly int _signatureSize;

    /// <summary>Creates a builder from the base URL, the tenant and the signing pair in the options.</summary>
    public ImageUrlBuilder(MillraceOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.SignatureSize);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.SignatureSize, HMACSHA256.HashSizeInBytes);
        _prefix = MillraceOptions.RequireBaseUrl(options.ImageBaseUrl ?? options.BaseUrl).AbsoluteUri
            + (string.IsNullOrEmpty(options.Tenant) ? "" : $"t/{QueryString.Escape(options.Tenant)}/");
        _key = ParseHex(options.SigningKey, nameof(options.SigningKey));
        _salt = ParseHex(options.SigningSalt, nameof(options.SigningSalt));
        _signatureSize = options.SignatureSize;
        if (_key.Length == 0 != (_salt.Length == 0))
            throw new ArgumentException("Set both SigningKey and SigningSalt, or neither.", nameof(options));
    }

    /// <summary>Returns the URL of an image.</summary>
    /// <param name="source">The source URL, such as <c>original:///photo.jpg</c>.</param>
    /// <param name="options">The size, the format and other options.</param>
    public string Build(string source, ImageUrlOptions? options = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(source);
        var encoded = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(source));
        var path = "/" + string.Join('/', Format(options ?? NoOptions).Append(encoded));
        return _prefix + Sign(path) + path;
    }

    /// <summary>Returns the value of a <c>srcset</c> attribute, with one URL for each width.</summary>
    /// <param name="source">The source URL, such as <c>original:///photo.jpg</c>.</param>
    /// <param name="widths">The widths in pixels.</param>
    /// <param name="options">The options. If they have a width and a height, every URL has that aspect ratio.</param>
    public string BuildSrcSet(string source, IEnumerable<int> widths, ImageUrlOptions? options = null) =>
        string.Join(", ", widths.Distinct().Select(width => string.Create(
            CultureInfo.InvariantCulture, $"{Build(source, Resize(options ?? NoOptions, width))} {width}w")));

    private static ImageUrlOptions Resize(ImageUrlOptions options, int width)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(width);
        if (options.Height is not (> 0 and var height)) return options with { Width = width };
        if (options.Width is not (> 0 and var original))
            throw new ArgumentException("A srcset with a height also needs a width.", nameof(options));
        var scaled = (int)Math.Round((double)height * width / original, MidpointRounding.AwayFromZero);
        return options with { Width = width, Height = Math.Max(1, scaled) };
    }

    private static IEnumerable<string> Format(ImageUrlOptions options)
    {
        (string Name, object? Value)[] named =
        [
            ("pr", options.Preset), ("rt", GetResizingType(options.Fit)), ("w", options.Width), ("h", options.Height),
            ("f", options.Format), ("q", options.Quality), ("cb", options.Version?.Trim('"')),
            ("exp", options.Expires?.ToUnixTimeSeconds()),
        ];
        return named.Where(option => option.Value is not (null or ""))
            .Select(option => $"{option.Name}:{QueryString.Escape(option.Value!)}")
            .Concat((options.Extra ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries).Select(EscapeOption));
    }

    // The signature covers the path as sent, so the path must have no character that a browser would escape.
    private static string EscapeOption(string option) =>
        string.Join(':', option.Split(':').Select(part => Uri.EscapeDataString(Uri.UnescapeDataString(part))));

    private static string? GetResizingType(ImageFit? fit) => fit switch
    {
        null => null,
        ImageFit.Inside => "fit",
        ImageFit.Cover => "fill",
        ImageFit.Stretch => "force",
        _ => throw new ArgumentOutOfRangeException(nameof(fit)),
    };

    private string Sign(string path)
    {
        if (_key.Length == 0) return "unsafe";
        byte[] message = [.. _salt, .. Encoding.UTF8.GetBytes(path)];
        return Base64Url.EncodeToString(HMACSHA256.HashData(_key, message).AsSpan(0, _signatureSize));
    }

    private static byte[] ParseHex(string? text, string name) =>
        (text ??= "").Length % 2 == 0 && text.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(text)
            : throw new ArgumentException($"{name} must be an even number of hexadecimal digits.");
}
