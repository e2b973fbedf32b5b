using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Computes the strong ETag of a result. The first 96 bits identify the source, the resolved transform and the build,
/// so a conditional request needs no conversion. For a converted image, the last 32 bits are a hash of its bytes,
/// because those also depend on the libraries and fonts of the worker that converted it.
/// </summary>
internal static class ResultETag
{
    /// <summary>The hash is truncated to 128 bits, which is enough to make accidental collisions negligible.</summary>
    private const int HashLength = 16;

    private const int ContentHashLength = 4;

    // The opening quotation mark and the hex digits that do not depend on the bytes.
    private const int RequestPartLength = 1 + (2 * (HashLength - ContentHashLength));

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    /// <summary>
    /// Returns the ETag, including its quotation marks. If the source is converted, complete the ETag with
    /// <see cref="WithContent"/>.
    /// </summary>
    public static string Compute(byte[] sourceHash, Transform transform, string build) =>
        Compute(sourceHash, transform.ToString(), build);

    /// <summary>Returns the ETag of an info response, including its quotation marks.</summary>
    public static string Compute(byte[] sourceHash, InfoUrl info, string build) =>
        Compute(sourceHash, info.Report?.ToString() ?? OperationSerializer.Write(info.ToRequest()), build);

    /// <summary>Returns the ETag of the bytes that a conversion has produced.</summary>
    public static string WithContent(string tag, ReadOnlySpan<byte> bytes) =>
        tag[..RequestPartLength] + System.Convert.ToHexStringLower(SHA256.HashData(bytes), 0, ContentHashLength) + '"';

    /// <summary>
    /// Returns the ETag in an If-None-Match header that belongs to a result of the same request, or null. The client's
    /// copy is still valid, even if another worker would produce other bytes.
    /// </summary>
    public static string? FindEquivalent(StringValues ifNoneMatch, string tag) =>
        ifNoneMatch.Count > 0 && EntityTagHeaderValue.TryParseList(ifNoneMatch, out var tags)
            ? tags.Select(theirs => theirs.Tag.Value!).FirstOrDefault(theirs => theirs.Length == tag.Length
                && theirs.AsSpan().StartsWith(tag.AsSpan(0, RequestPartLength))
                && !theirs.AsSpan(RequestPartLength..^1).ContainsAnyExcept(HexDigits))
            : null;

    private static string Compute(byte[] sourceHash, string operation, string build)
    {
        var text = Encoding.UTF8.GetBytes(build + "\n" + operation);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(sourceHash);
        hash.AppendData(text);
        return '"' + System.Convert.ToHexStringLower(hash.GetHashAndReset().AsSpan(0, HashLength)) + '"';
    }

    /// <summary>
    /// Returns whether an If-None-Match header contains the ETag. <c>*</c> never matches, because results are not
    /// stored resources.
    /// </summary>
    public static bool Matches(StringValues ifNoneMatch, string tag)
    {
        if (ifNoneMatch.Count == 0) return false;
        var own = new EntityTagHeaderValue(tag);
        return EntityTagHeaderValue.TryParseList(ifNoneMatch, out var tags)
            && tags.Any(theirs => theirs.Compare(own, useStrongComparison: false));
    }
}
