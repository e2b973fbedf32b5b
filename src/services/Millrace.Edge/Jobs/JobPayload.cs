using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Millrace.Core.Jobs;

namespace Millrace.Edge.Jobs;

/// <summary>Hashes the content of a job request, so that identical requests can be recognized.</summary>
internal static class JobPayload
{
    /// <summary>Computes the SHA-256 hash of a job request, in lowercase hexadecimal.</summary>
    /// <param name="transforms">The transforms, in request order.</param>
    /// <param name="keep">The retention period of the source image and results.</param>
    public static string Hash(
        string sourceHash, string? watermarkHash, IEnumerable<JobTransform> transforms, string? webhook, TimeSpan keep)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, sourceHash);
        Append(hash, watermarkHash ?? "");
        Append(hash, webhook ?? "");
        Append(hash, ((long)keep.TotalSeconds).ToString(CultureInfo.InvariantCulture));
        foreach (var transform in transforms)
        {
            Append(hash, transform.Name);
            Append(hash, transform.Transform);
        }
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    // The length prefix makes the boundaries between fields unambiguous.
    private static void Append(IncrementalHash hash, string text)
    {
        hash.AppendData(Encoding.UTF8.GetBytes(text.Length.ToString(CultureInfo.InvariantCulture) + ":"));
        hash.AppendData(Encoding.UTF8.GetBytes(text));
    }
}
