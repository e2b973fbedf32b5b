using System.Security.Cryptography;
using System.Text;

namespace Millrace.Storage.Files;

/// <summary>
/// Names content files. An ID has 32 hexadecimal digits, of which the last 12 are a hash of the first two segments of
/// the object's key, such as <c>originals/TENANT</c>. The owner of a file is therefore known without its row.
/// </summary>
internal static class ContentIds
{
    private const int OwnerBytes = 6;

    public static string Create(Guid random, string key) =>
        random.ToString("N")[..^(2 * OwnerBytes)] + HashOwner(key);

    /// <param name="prefix">Two segments of a key, each with its slash.</param>
    public static bool BelongsTo(string id, string prefix) => id.EndsWith(HashOwner(prefix), StringComparison.Ordinal);

    private static string HashOwner(string key)
    {
        var owner = string.Join('/', key.Split('/').Take(2));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(owner)), 0, OwnerBytes);
    }
}
