using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Computes the strong ETag of a result. The same source, resolved transform and build always produce the same bytes.
/// </summary>
internal static class ResultETag
{
    /// <summary>The hash is truncated to 128 bits, which is enough to make accidental collisions negligible.</summary>
    private const int HashLength = 16;

    /// <summary>Returns the ETag, including its quotation marks.</summary>
    public static string Compute(byte[] sourceHash, Transform transform, string build) =>
        Compute(sourceHash, transform.ToString(), build);

    /// <summary>Returns the ETag of an info response, including its quotation marks.</summary>
    public static string Compute(byte[] sourceHash, InfoUrl info, string build) =>
        Compute(sourceHash, info.Report?.ToString() ?? OperationSerializer.Write(info.ToRequest()), build);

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
