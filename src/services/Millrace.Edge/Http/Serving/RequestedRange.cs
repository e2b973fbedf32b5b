using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Millrace.Core.Objects;

namespace Millrace.Edge.Http.Serving;

/// <summary>The requested byte range of a result (RFC 9110, section 14).</summary>
/// <param name="Bytes">The range with an explicit length, or null for the entire result.</param>
/// <param name="IsUnsatisfiable">Whether the range lies outside the result.</param>
internal readonly record struct RequestedRange(ByteRange? Bytes, bool IsUnsatisfiable)
{
    /// <summary>
    /// Parses the Range header. The header is ignored, and the entire result is returned, if it has multiple ranges or
    /// another unit, if the If-Range condition fails, or if the method is not GET.
    /// </summary>
    public static RequestedRange Read(HttpRequest request, string etag, long length)
    {
        var headers = request.Headers;
        if (!HttpMethods.IsGet(request.Method)) return default;
        if (headers.Range.Count == 0 || (headers.IfRange.Count > 0 && headers.IfRange.ToString() != etag))
            return default;
        return RangeHeaderValue.TryParse(headers.Range.ToString(), out var range)
            && range.Unit == "bytes" && range.Ranges.Count == 1
                ? From(range.Ranges.Single(), length)
                : default;
    }

    /// <summary>Sets the status and the content headers of the response for this range.</summary>
    /// <param name="length">The length of the entire result.</param>
    public void SetContentHeaders(HttpResponse response, string mediaType, long length)
    {
        response.ContentType = mediaType;
        response.ContentLength = Bytes?.Length ?? length;
        if (Bytes is not { } bytes) return;
        response.StatusCode = StatusCodes.Status206PartialContent;
        response.Headers.ContentRange = new ContentRangeHeaderValue(
            bytes.Offset, bytes.Offset + bytes.Length!.Value - 1, length).ToString();
    }

    private static RequestedRange From(RangeItemHeaderValue range, long length)
    {
        // A range without a start selects that many bytes from the end.
        var from = range.From ?? Math.Max(0, length - range.To!.Value);
        var to = range.From is null ? length - 1 : Math.Min(range.To ?? long.MaxValue, length - 1);
        return from > to ? new(null, true) : new(new ByteRange(from, to - from + 1), false);
    }
}
