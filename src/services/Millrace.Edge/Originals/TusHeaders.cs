using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Millrace.Edge.Http.Problems;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Reads and writes the headers of the tus protocol.</summary>
internal static class TusHeaders
{
    public const string Resumable = "Tus-Resumable";
    public const string Versions = "Tus-Version";
    public const string Extensions = "Tus-Extension";
    public const string MaxSize = "Tus-Max-Size";
    public const string Offset = "Upload-Offset";
    public const string Length = "Upload-Length";
    public const string Metadata = "Upload-Metadata";
    public const string Expires = "Upload-Expires";
    public const string Concat = "Upload-Concat";
    public const string MethodOverride = "X-HTTP-Method-Override";

    public const string Version = "1.0.0";
    public const string PatchType = "application/offset+octet-stream";

    private const int MetadataLengthMax = 4096;

    /// <summary>The response headers that a page must be able to read.</summary>
    public static IReadOnlyList<string> Exposed { get; } =
        [HeaderNames.Location, Resumable, Versions, Extensions, MaxSize, Offset, Length, Metadata, Expires];

    public static Result<long, Problem> ReadBytes(HttpRequest request, string name)
    {
        if (long.TryParse(request.Headers[name], NumberStyles.None, CultureInfo.InvariantCulture, out var bytes))
            return bytes;
        return OriginalRequest.BadParameter(name, "a number of bytes, which cannot be deferred");
    }

    /// <summary>Returns the metadata, which is empty if there is none, and is safe to send as a header.</summary>
    public static Result<string, Problem> ReadMetadata(HttpRequest request)
    {
        var text = request.Headers[Metadata].ToString();
        if (text.Length <= MetadataLengthMax && !text.AsSpan().ContainsAnyExceptInRange(' ', '~')) return text;
        return OriginalRequest.BadParameter(Metadata, $"at most {MetadataLengthMax} printable ASCII characters");
    }

    /// <summary>Returns an error if the request would create only a piece of a file.</summary>
    public static Problem? CheckWholeFile(HttpRequest request)
    {
        if (!request.Headers.ContainsKey(Concat)) return null;
        const string detail = "Uploads cannot be concatenated. Turn off the client's parallelUploads option.";
        return new(ProblemKinds.BadParameter, detail) { Parameter = Concat };
    }

    /// <summary>Returns an error unless the body consists of the file's bytes.</summary>
    public static Problem? CheckPatchType(HttpRequest request)
    {
        var isPatch = string.Equals(request.ContentType, PatchType, StringComparison.OrdinalIgnoreCase);
        if (isPatch && request.Headers.ContentEncoding.Count == 0) return null;
        return new(ProblemKinds.UnsupportedMediaType, $"Send {PatchType}, without a Content-Encoding.");
    }

    public static void SetBytes(HttpResponse response, string name, long bytes) =>
        response.Headers[name] = bytes.ToString(CultureInfo.InvariantCulture);

    public static void SetProgress(HttpResponse response, UploadId id, long offset)
    {
        SetBytes(response, Offset, offset);
        response.Headers[Expires] = HeaderUtilities.FormatDate(id.ExpiresAt);
    }
}
