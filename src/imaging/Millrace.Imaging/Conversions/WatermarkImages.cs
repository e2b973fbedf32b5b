using System.Buffers.Binary;

namespace Millrace.Imaging.Conversions;

/// <summary>
/// Packs the images of several watermarks into <see cref="ConversionRequest.Watermark"/>. A single image is stored as
/// it is, and serves all watermarks. Several images follow a signature, each after its length.
/// </summary>
public static class WatermarkImages
{
    private static ReadOnlySpan<byte> Signature => "MILLRACE-MARKS\0\0"u8;

    public static byte[] Pack(IReadOnlyList<byte[]> images)
    {
        if (images is [var only]) return only;
        var packed = new byte[Signature.Length + images.Sum(image => sizeof(int) + image.Length)];
        Signature.CopyTo(packed);
        var rest = packed.AsSpan(Signature.Length);
        foreach (var image in images)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, image.Length);
            image.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + image.Length)..];
        }

        return packed;
    }

    /// <summary>Returns at least one image. Data that is not validly packed is one image.</summary>
    public static List<byte[]> Unpack(ReadOnlySpan<byte> packed)
    {
        if (!packed.StartsWith(Signature)) return [packed.ToArray()];
        List<byte[]> images = [];
        var rest = packed[Signature.Length..];
        while (images.Count < Transforms.Watermark.CountMax
            && BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var length) && length <= rest.Length - sizeof(int))
        {
            images.Add(rest.Slice(sizeof(int), (int)length).ToArray());
            rest = rest[(sizeof(int) + (int)length)..];
        }

        return rest.IsEmpty && images.Count > 0 ? images : [packed.ToArray()];
    }
}
