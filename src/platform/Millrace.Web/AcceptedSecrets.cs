using System.Security.Cryptography;
using System.Text;

namespace Millrace.Web;

/// <summary>
/// What callers within a region may bring: the secret in the first line of a file, and one in its second line, so that
/// a new one can take the old one's place while both are in use. Callers bring the first.
/// </summary>
public sealed class AcceptedSecrets
{
    /// <summary>Shortest secret, characters.</summary>
    public const int LengthMin = 16;

    private readonly IReadOnlyList<byte[]> _hashes;

    private AcceptedSecrets(IEnumerable<string> secrets) => _hashes = [.. secrets.Select(HashOf)];

    /// <summary>Reads a file.</summary>
    /// <remarks>
    /// A second line that can be no secret, as it is short or has blanks, is a remark, as all lines but the first once
    /// were.
    /// </remarks>
    /// <exception cref="FormatException">Its first line is too short.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">It may not be read.</exception>
    public static AcceptedSecrets Read(string path)
    {
        var lines = File.ReadLines(path).Take(2).Select(line => line.Trim()).ToList();
        if (lines.Count == 0 || lines[0].Length < LengthMin)
        {
            throw new FormatException(
                $"'{path}' has no secret of {LengthMin} characters or more; make one with: openssl rand -hex 32");
        }
        return new AcceptedSecrets([lines[0], .. lines.Skip(1).Where(CanBeOne)]);
    }

    /// <summary>Whether a caller brings one of them.</summary>
    public bool Have(string token)
    {
        // Hashes have one length, so that the comparison takes one time whatever was sent; and all are compared.
        var hash = HashOf(token);
        var isOne = false;
        foreach (var each in _hashes) isOne |= CryptographicOperations.FixedTimeEquals(each, hash);
        return isOne;
    }

    /// <summary>Tells no secrets.</summary>
    public override string ToString() => "***";

    private static bool CanBeOne(string line) =>
        line.Length >= LengthMin && line.All(letter => letter is > ' ' and < '\x7f');

    private static byte[] HashOf(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
