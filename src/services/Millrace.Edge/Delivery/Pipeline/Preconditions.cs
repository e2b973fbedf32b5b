using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>The validators of a conditional request (RFC 9110, section 13).</summary>
internal readonly record struct Preconditions(
    StringValues IfMatch, DateTimeOffset? IfUnmodifiedSince, StringValues IfNoneMatch, DateTimeOffset? IfModifiedSince)
{
    public static ProblemKind Failed => OriginalProblems.PreconditionFailed with
    {
        Advice = "Repeat the request without If-Match and If-Unmodified-Since to get the current image.",
    };

    public bool IsEmpty => this == default;

    public static Preconditions From(IHeaderDictionary headers, ImageRequest request) => HasModificationTime(request)
        ? new(headers.IfMatch, ParseDate(headers.IfUnmodifiedSince), headers.IfNoneMatch,
            ParseDate(headers.IfModifiedSince))
        : new(headers.IfMatch, null, headers.IfNoneMatch, null);

    /// <summary>
    /// Returns whether the source's modification time also describes the result. That is not the case if the result
    /// can change while the source stays the same, for example because of a preset, a watermark or a focal point.
    /// </summary>
    public static bool HasModificationTime(ImageRequest request) =>
        request.Url is { DependsOnSettings: false, FocalPoint: null }
        && request.Watermarks is [] && !request.IsFallback;

    /// <summary>Returns the ETag of the client's copy of the representation, or null if it has sent none.</summary>
    public string? FindTag(Representation representation) =>
        ResultETag.FindEquivalent(IfNoneMatch, representation.ETag);

    /// <summary>
    /// Returns whether the response is 304 without a conversion. The end of an ETag is a hash of the converted bytes,
    /// so the client must have sent the ETag for the response, and must not need a strong comparison.
    /// </summary>
    public bool Match(Representation representation) =>
        IfMatch.Count == 0 && !Fail(representation) && FindTag(representation) is not null;

    /// <summary>Returns whether the response for a converted image is 412.</summary>
    public bool Fail(Representation representation)
    {
        if (IfMatch.Count == 0) return GetModifiedSeconds(representation) > IfUnmodifiedSince?.ToUnixTimeSeconds();
        if (IfMatch == "*") return false;
        if (!EntityTagHeaderValue.TryParseList(IfMatch, out var tags)) return true;
        return !tags.Any(tag => !tag.IsWeak && tag.Tag == representation.ETag);
    }

    /// <summary>Returns whether the response for a converted image is 304, unless it is 412.</summary>
    public bool IsClientCurrent(Representation representation)
    {
        // An incomplete image has no validators.
        if (representation.IsPartial) return false;
        if (IfNoneMatch.Count == 0) return GetModifiedSeconds(representation) <= IfModifiedSince?.ToUnixTimeSeconds();
        return IfNoneMatch == "*" || FindTag(representation) is not null;
    }

    private static long? GetModifiedSeconds(Representation representation) =>
        representation.Version.LastModified?.ToUnixTimeSeconds();

    private static DateTimeOffset? ParseDate(StringValues header) =>
        header.Count == 1 && HeaderUtilities.TryParseDate(header[0], out var date) ? date : null;
}
