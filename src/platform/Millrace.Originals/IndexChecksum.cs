using System.Security.Cryptography;
using System.Text;

namespace Millrace.Originals;

/// <summary>
/// The checksum of a JSON object in the index. It is the first property, which a parser ignores, and covers all bytes
/// after it. Objects from before release 0.8 have none. An object that has one also ends with a line break, so that a
/// flipped bit in the property's name cannot make it look like an older object.
/// </summary>
public static class IndexChecksum
{
    private const byte End = (byte)'\n';

    private static readonly int HeaderBytes = CreateHeader([]).Length;

    private static ReadOnlySpan<byte> Start => "{\"checksum\":\""u8;

    /// <summary>Returns whether stored bytes have a checksum that they do not match.</summary>
    public static bool IsViolated(ReadOnlySpan<byte> stored)
    {
        if (!stored.StartsWith(Start) && !stored.EndsWith(End)) return false;
        return stored.Length < HeaderBytes || !stored.StartsWith(CreateHeader(stored[HeaderBytes..]));
    }

    /// <summary>Adds the checksum to a JSON object that has properties. Returns any other value unchanged.</summary>
    internal static byte[] Add(byte[] json)
    {
        if (json is not [(byte)'{', (byte)'"', ..]) return json;
        byte[] covered = [.. json.AsSpan(1), End];
        return [.. CreateHeader(covered), .. covered];
    }

    private static byte[] CreateHeader(ReadOnlySpan<byte> covered) =>
        [.. Start, .. Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(covered))), .. "\","u8];
}
