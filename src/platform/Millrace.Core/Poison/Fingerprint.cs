using System.Security.Cryptography;
using System.Text;
using Millrace.Core.Caching;

namespace Millrace.Core.Poison;

/// <summary>
/// The key under which crashes are counted. It consists of the SHA-256 hash of an image, a digest of the kernel
/// build and, if the transform may have caused the crash, a digest of the transform. Crash counts
/// therefore start again from zero with a new kernel build.
/// </summary>
/// <param name="Text">
/// <c>sha256/build</c> or <c>sha256/build/transform</c>, in hexadecimal, at most 100 characters.
/// </param>
public readonly record struct Fingerprint(string Text)
{
    /// <summary>Maximum length of <see cref="Text"/>.</summary>
    public const int LengthMax = 100;

    private const int DigestBytes = 8;

    private static readonly RecentResults<string> Digests = new(ComputeDigest);

    /// <summary>
    /// Creates the fingerprint of an image, regardless of the transform. Used when a kernel is terminated by a signal,
    /// because any transform of the image may crash a kernel again.
    /// </summary>
    /// <param name="contentHash">The SHA-256 hash of the image, in lowercase hexadecimal.</param>
    /// <param name="build">The build identifier reported by the kernel.</param>
    public static Fingerprint ForImage(string contentHash, string build) =>
        new($"{contentHash}/{Digests.Get(build)}");

    /// <summary>
    /// Creates the fingerprint of an image combined with one transform. Used when the kernel exceeded its time or
    /// memory limit, or a watermark was involved. Other transforms may still succeed, and an attacker cannot get
    /// another user's image quarantined by requesting an extreme transform.
    /// </summary>
    /// <param name="contentHash">The SHA-256 hash of the image, in lowercase hexadecimal.</param>
    /// <param name="build">The build identifier reported by the kernel.</param>
    /// <param name="transform">The canonical text of the transform.</param>
    public static Fingerprint ForRequest(string contentHash, string build, string transform) =>
        new($"{contentHash}/{Digests.Get(build)}/{Digests.Get(transform)}");

    /// <summary>The SHA-256 hash of the image.</summary>
    public string ContentHash => Text[..Math.Min(Text.Length, 2 * SHA256.HashSizeInBytes)];

    public override string ToString() => Text;

    private static string ComputeDigest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, DigestBytes));
}
