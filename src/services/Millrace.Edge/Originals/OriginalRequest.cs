using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Millrace.Core.Originals;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Imaging.Text;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Reads the path and the conditions of a request for one original.</summary>
internal static class OriginalRequest
{
    /// <summary>The path of the collection.</summary>
    public const string Path = "/v1/originals";

    /// <summary>Returns an error if the path or a conditional header is invalid.</summary>
    public static Result<OriginalTarget, Problem> Read(HttpContext context)
    {
        // The route value is unusable: Kestrel removes dot segments, and does not distinguish %2F from %252F.
        var path = DecodePath(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        RequestLogData.From(context).Source = OriginalPath.SourcePrefix + path;
        if (path is null) return BadPath("The path is not percent-encoded UTF-8. Write a percent sign as %25.");
        if (CheckPath(path) is { } badPath) return badPath;
        var conditions = ReadConditions(context.Request.Headers);
        return conditions.IsSuccess ? new OriginalTarget(path, conditions.Value) : conditions.Error;
    }

    /// <summary>Returns an error if <c>If-Match</c> or <c>If-None-Match</c> is malformed.</summary>
    public static Result<WriteConditions, Problem> ReadConditions(IHeaderDictionary headers)
    {
        if (!TryReadTags(headers.IfMatch, allowsWeak: false, out var match)) return BadTags(HeaderNames.IfMatch);
        if (!TryReadTags(headers.IfNoneMatch, allowsWeak: true, out var none)) return BadTags(HeaderNames.IfNoneMatch);

        // RFC 9110 requires an invalid date to be ignored.
        var hasDate = HeaderUtilities.TryParseDate(headers.IfUnmodifiedSince.ToString(), out var since);
        return new WriteConditions { IfMatch = match, IfNoneMatch = none, IfUnmodifiedSince = hasDate ? since : null };
    }

    public static Problem? CheckPath(string path) => OriginalPath.Check(path) is { } reason ? BadPath(reason) : null;

    /// <summary>Returns the hash of the request's idempotency key, or null if it has none.</summary>
    public static string? HashIdempotencyKey(HttpRequest request) =>
        request.Headers[IdempotencyKey.Name].ToString() is { Length: > 0 } key ? Hash(key) : null;

    public static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);

    public static Problem BadPath(string reason) =>
        Problem.Create(OriginalProblems.BadPath, reason) with { Parameter = "path", ClosesConnection = true };

    public static Problem BadParameter(string parameter, string allowed) =>
        Problem.Create(ProblemKinds.BadParameter, $"The value of {parameter} must be {allowed}.") with
        {
            Parameter = parameter,
            Allowed = allowed,
        };

    /// <summary>Returns the URL path of an original, relative to the path base.</summary>
    public static string GetUrl(string path) =>
        $"{Path}/{string.Join('/', path.Split('/').Select(Uri.EscapeDataString))}";

    private static string? DecodePath(string target)
    {
        target = target.Split('?')[0];
        var start = target.IndexOf(Path + "/", StringComparison.OrdinalIgnoreCase);
        var encoded = start < 0 ? "" : target[(start + Path.Length + 1)..];
        return PercentEncoding.Decode(encoded);
    }

    private static bool TryReadTags(StringValues header, bool allowsWeak, out IReadOnlyList<string>? tags)
    {
        tags = null;
        if (header.Count == 0) return true;
        if (!EntityTagHeaderValue.TryParseStrictList(header!, out var parsed)) return false;
        tags = [.. parsed.Where(tag => allowsWeak || !tag.IsWeak).Select(tag => tag.Tag.ToString())];
        return true;
    }

    private static Problem BadTags(string header) =>
        BadParameter(header, "* or a list of ETags, each in double quotes") with { ClosesConnection = true };
}

internal sealed record OriginalTarget(string Path, WriteConditions Conditions);
