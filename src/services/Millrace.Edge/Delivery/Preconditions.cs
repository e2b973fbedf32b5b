using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Millrace.Edge.Conversion;

namespace Millrace.Edge.Delivery;

/// <summary>The validators of a conditional request (RFC 9110, section 13).</summary>
internal readonly record struct Preconditions(StringValues IfNoneMatch, DateTimeOffset? IfModifiedSince)
{
    public bool IsEmpty => IfNoneMatch.Count == 0 && IfModifiedSince is null;

    public static Preconditions From(IHeaderDictionary headers, ImageRequest request) => new(
        headers.IfNoneMatch,
        headers.IfModifiedSince.Count > 0 && HasModificationTime(request) && DateTimeOffset.TryParseExact(
            headers.IfModifiedSince.ToString(), "R", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out var since)
            ? since
            : null);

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

    /// <summary>Returns whether the client already has the representation.</summary>
    public bool Match(Representation representation) => IfNoneMatch.Count > 0
        ? FindTag(representation) is not null
        : representation.Version.ModifiedAt?.ToUnixTimeSeconds() <= IfModifiedSince?.ToUnixTimeSeconds();
}
