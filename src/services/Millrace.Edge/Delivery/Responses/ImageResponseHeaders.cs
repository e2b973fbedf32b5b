using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Objects;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.Requests;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Responses;

/// <summary>The response headers of image URLs, except for those in <see cref="CachingHeaders"/>.</summary>
internal static class ImageResponseHeaders
{
    // An SVG needs its inline styles and embedded images, but must not run scripts or load anything.
    private const string SandboxPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox";

    /// <summary>Sets the headers that a 304 response also has.</summary>
    public static void SetCommonHeaders(
        IHeaderDictionary headers, ImageRequest request, Representation representation, ImageServingOptions options)
    {
        headers.ETag = representation.ETag;
        if (representation.Version.LastModified is { } modified && Preconditions.HasModificationTime(request))
            headers.LastModified = modified.ToString("R");
        if (request.Vary.Length > 0) headers.Vary = request.Vary;
        SetCorsHeaders(headers, options.AllowOrigins);
        headers.ContentSecurityPolicy = SandboxPolicy;
        // Any page may display the image. CORS controls which scripts can read it.
        headers["Cross-Origin-Resource-Policy"] = "cross-origin";
        if (options.LinkCanonical && Uri.TryCreate(request.Url.Source, UriKind.Absolute, out var source)
            && source.Scheme is "http" or "https")
        {
            headers.Link = $"<{source.AbsoluteUri}>; rel=\"canonical\"";
        }
    }

    /// <summary>Sets the headers that describe the body.</summary>
    /// <param name="range">The part of the body that is sent, or null for all of it.</param>
    public static void SetContentHeaders(
        IHeaderDictionary headers, ImageRequest request, ImageBody body, ByteRange? range)
    {
        headers.ContentType = body.MediaType;
        if (body.IsDamaged) headers[ConvertEndpoint.DamagedHeader] = "true";
        if (body.Warnings.ToText() is { } warnings) headers[ConvertEndpoint.WarningHeader] = warnings;
        if (request.Url.Warnings.Count > 0)
            headers.Append(ConvertEndpoint.WarningHeader, string.Join(", ", request.Url.Warnings));
        if (request.Info is null) headers.ContentDisposition = GetContentDisposition(request, body.Format);
        if (request.Url.IsRaw) headers.AcceptRanges = "bytes";
        if (range is { } part)
        {
            headers.ContentRange =
                FormattableString.Invariant($"bytes {part.Offset}-{part.Offset + part.Length - 1}/{body.Bytes.Length}");
        }
    }

    /// <summary>Sets the dialect's own headers, which replace any others of the same name.</summary>
    public static void SetDialectHeaders(
        IHeaderDictionary headers, ImageRequest request, CacheStatus status, ImageFormat? format)
    {
        var outcome = status switch
        {
            CacheStatus.Hit or CacheStatus.Revalidated => CacheOutcome.Hit,
            CacheStatus.Stale => CacheOutcome.Stale,
            _ => CacheOutcome.Miss,
        };
        foreach (var (name, value) in request.Owner.Mount.Dialect.GetHeaders(outcome, format)) headers[name] = value;
    }

    /// <summary>Warns that the image is incomplete, and removes everything with which a cache could keep it.</summary>
    public static void MarkPartial(IHeaderDictionary headers)
    {
        headers.Append(ConvertEndpoint.WarningHeader, "damaged");
        headers.CacheControl = "no-store";
        headers.ETag = headers.LastModified = headers.Age = default;
    }

    /// <summary>Sets the headers of <see cref="ImageServingOptions.DebugHeaders"/>, if they are enabled.</summary>
    public static void SetDebugHeaders(IHeaderDictionary headers, ImageResult.Ready result, ImageServingOptions options)
    {
        if (!options.DebugHeaders) return;
        headers["X-Origin-Content-Length"] = result.Representation.SourceBytes.ToString(CultureInfo.InvariantCulture);
        SetDimensions("X-Origin-", result.Representation.Source);
        SetDimensions("X-Result-", HeaderProbe.Read(result.Body.Bytes.Span).Value);

        void SetDimensions(string prefix, ImageHeader? image)
        {
            if (image is null) return;
            headers[prefix + "Width"] = image.Width.ToString(CultureInfo.InvariantCulture);
            headers[prefix + "Height"] = image.Height.ToString(CultureInfo.InvariantCulture);
        }
    }

    private static string GetContentDisposition(ImageRequest request, ImageFormat? format)
    {
        var (stem, extension) = SourceFileName.Split(request.Url.Source);
        var name = (request.Url.FileName ?? stem) + (format?.Extension() ?? extension);
        var kind = request.Url.IsAttachment ? "attachment" : "inline";
        if (!name.Any(NeedsEscaping)) return $"{kind}; filename=\"{name}\"";
        var ascii = string.Concat(name.Select(letter => NeedsEscaping(letter) ? '_' : letter));
        return $"{kind}; filename=\"{ascii}\"; filename*=UTF-8''{Uri.EscapeDataString(name)}";
    }

    private static bool NeedsEscaping(char letter) => letter is < ' ' or > '~' or '"' or '\\' or '%';

    // These headers are sent even without an Origin header, because caches reuse one response for image elements and
    // for scripts.
    private static void SetCorsHeaders(IHeaderDictionary headers, IReadOnlyList<string> origins)
    {
        if (origins.Contains("*")) headers.AccessControlAllowOrigin = "*";
        else if (origins.Count == 1) headers.AccessControlAllowOrigin = origins[0];
        else if (origins.Count > 1) headers.AppendCommaSeparatedValues("Vary", "Origin");
    }
}
