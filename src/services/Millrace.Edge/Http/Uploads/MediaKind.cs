using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Millrace.Edge.Http.Uploads;

/// <summary>Specifies how a request body carries the image.</summary>
internal enum MediaKind
{
    /// <summary>The content type or content encoding is not supported.</summary>
    Unsupported,

    /// <summary>The body is the image itself.</summary>
    Raw,

    /// <summary>The image is in the multipart form field named file.</summary>
    Multipart,

    /// <summary>The image is the only file in a multipart form, whose other fields are ignored.</summary>
    SingleFileForm,
}

/// <summary>
/// Interprets the request's content type. The image format itself is always detected from the file signature.
/// </summary>
internal static class MediaKinds
{
    /// <summary>
    /// Determines how a request carries its image. <c>application/x-www-form-urlencoded</c> is treated as a raw body,
    /// because <c>curl --data-binary</c> sends that content type by default.
    /// </summary>
    public static MediaKind From(HttpRequest request)
    {
        var coding = request.Headers.ContentEncoding.ToString();
        if (coding.Length > 0 && !coding.Equals("identity", StringComparison.OrdinalIgnoreCase))
        {
            return MediaKind.Unsupported;
        }
        if (string.IsNullOrEmpty(request.ContentType)) return MediaKind.Raw;
        return MediaTypeHeaderValue.TryParse(request.ContentType, out var type) ? From(type) : MediaKind.Unsupported;
    }

    private static MediaKind From(MediaTypeHeaderValue type)
    {
        if (type.Type.Value?.ToUpperInvariant() is "IMAGE" or "VIDEO") return MediaKind.Raw;
        string[] raw = ["application/octet-stream", "application/pdf", "application/x-www-form-urlencoded"];
        if (Array.Exists(raw, name => Is(type, name))) return MediaKind.Raw;
        return Is(type, "multipart/form-data") ? MediaKind.Multipart : MediaKind.Unsupported;
    }

    private static bool Is(MediaTypeHeaderValue type, string name) =>
        type.MediaType.Equals(name, StringComparison.OrdinalIgnoreCase);
}
