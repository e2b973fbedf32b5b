using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.Drills.FullRate;

/// <summary>
/// Each tenant's small original, and its signed URL. The result is a PNG of about 8 kB, whose height shows the version
/// of the original, and whose checksums differ from those of every other tenant's.
/// </summary>
internal static class TenantImages
{
    public const string Path = "logo.bmp";
    public const int Width = 52;

    private const int HeightOffset = 20;
    private const int ChecksumsFromEnd = 20;

    public static int GetHeight(int version) => Width + version;

    public static byte[] Create(int tenant, int version) =>
        NoiseImage.Create(new Random((tenant * 1_000) + version), Width, GetHeight(version));

    /// <summary>Returns the request target of an image URL.</summary>
    public static string Sign(int tenant, string options = "f:png", string path = Path)
    {
        var (key, salt) = BulkTenants.GetPair(tenant);
        var signed = $"/{options}/plain/original:///{path}";
        var signature = HMACSHA256.HashData(key, (byte[])[.. salt, .. Encoding.ASCII.GetBytes(signed)]);
        return $"/t/{BulkTenants.GetId(tenant)}/{Base64Url.EncodeToString(signature)}{signed}";
    }

    public static (int Version, long Checksums) Identify(ReadOnlySpan<byte> png) => (
        BinaryPrimitives.ReadInt32BigEndian(png[HeightOffset..]) - Width,
        BinaryPrimitives.ReadInt64BigEndian(png[^ChecksumsFromEnd..]));
}
