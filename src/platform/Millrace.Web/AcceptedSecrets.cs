using System.Security.Cryptography;
using System.Text;

namespace Millrace.Web;

/// <summary>
/// The shared secrets that authenticate calls within a region. The first line of the secret file is the one that
/// clients send. An optional second line is also accepted, so that the secret can be rotated without downtime.
/// </summary>
public sealed class AcceptedSecrets
{
    /// <summary>The minimum length of a secret, in characters.</summary>
    public const int LengthMin = 16;

    private readonly IReadOnlyList<byte[]> _hashes;

    private AcceptedSecrets(IEnumerable<string> secrets) => _hashes = [.. secrets.Select(ComputeHash)];

    /// <summary>Reads the secrets from a file.</summary>
    /// <remarks>A second line that is too short or contains spaces is treated as a comment.</remarks>
    /// <exception cref="FormatException">The first line is too short.</exception>
    /// <exception cref="IOException">The file could not be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file was denied.</exception>
    public static AcceptedSecrets Read(string path)
    {
        var lines = File.ReadLines(path).Take(2).Select(line => line.Trim()).ToList();
        if (lines.Count == 0 || lines[0].Length < LengthMin)
        {
            throw new FormatException(
                $"The first line of '{path}' must contain a secret of at least {LengthMin} characters. "
                + "Generate one with: openssl rand -hex 32");
        }
        return new AcceptedSecrets([lines[0], .. lines.Skip(1).Where(IsValidSecret)]);
    }

    /// <summary>Returns whether a token matches one of the secrets.</summary>
    public bool Contains(string token)
    {
        // Comparing fixed-length hashes against every secret makes the running time independent of the token.
        var hash = ComputeHash(token);
        var isOne = false;
        foreach (var each in _hashes) isOne |= CryptographicOperations.FixedTimeEquals(each, hash);
        return isOne;
    }

    /// <summary>Returns a placeholder, so that secrets never appear in logs.</summary>
    public override string ToString() => "***";

    private static bool IsValidSecret(string line) =>
        line.Length >= LengthMin && line.All(letter => letter is > ' ' and < '\x7f');

    private static byte[] ComputeHash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
