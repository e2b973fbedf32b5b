using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Uploads;

namespace Millrace.Edge.Originals;

/// <summary>Checks a body against its <c>Content-Digest</c> (RFC 9530) and <c>Content-MD5</c> headers.</summary>
internal sealed class BodyDigests : IDisposable
{
    private static readonly Dictionary<string, HashAlgorithmName> Algorithms = new(StringComparer.OrdinalIgnoreCase)
    {
        ["sha-256"] = HashAlgorithmName.SHA256,
        ["sha-512"] = HashAlgorithmName.SHA512,
        ["md5"] = HashAlgorithmName.MD5,
    };

    private readonly List<(IncrementalHash Hash, IEnumerable<string> Expected)> _digests = [];

    /// <summary>Makes the request hash its body as it is read. Unknown algorithms are ignored.</summary>
    public BodyDigests(HttpRequest request)
    {
        var declared = request.Headers["Content-Digest"].ToString().Split(',')
            .Concat(request.Headers.ContentMD5.Select(value => "md5=" + value))
            .Select(item => item.Split(';')[0].Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(pair => pair.Length == 2 && Algorithms.ContainsKey(pair[0]))
            .ToLookup(pair => Algorithms[pair[0]], pair => pair[1].Trim(':', '='));
        foreach (var values in declared)
        {
            _digests.Add((IncrementalHash.CreateHash(values.Key), values));
            request.Body = new HashingStream(request.Body, _digests[^1].Hash);
        }
    }

    /// <summary>Returns whether the body, which must have been read to its end, has every declared digest.</summary>
    public bool Match() => _digests.TrueForAll(
        digest => digest.Expected.All(expected => IsEncodingOf(digest.Hash.GetCurrentHash(), expected)));

    public void Dispose() => _digests.ForEach(digest => digest.Hash.Dispose());

    // Both headers require Base64, but scripts often send the output of md5sum.
    private static bool IsEncodingOf(byte[] hash, string text) => text == Convert.ToBase64String(hash).TrimEnd('=')
        || text.Equals(Convert.ToHexString(hash), StringComparison.OrdinalIgnoreCase);
}
