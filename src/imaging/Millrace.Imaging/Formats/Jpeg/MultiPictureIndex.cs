using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Formats.Jpeg;

/// <summary>Reads the list of images in a multi-picture JPEG file (CIPA DC-007).</summary>
public static class MultiPictureIndex
{
    private const ushort ImagesTag = 0xB002;
    private const int ImageBytes = 16;

    /// <summary>Returns whether the file is a panorama, a stereo pair or a series (types 0x02xxxx).</summary>
    public static bool HasSecondView(ReadOnlySpan<byte> jpeg)
    {
        var segment = new ByteReader(JpegSegments.Find(jpeg, JpegSegments.App2, JpegSegments.IndexName));
        var reader = TiffDirectory.Open(segment.From(JpegSegments.IndexName.Length));
        if (TiffDirectory.FindEntry(reader, TiffDirectory.ReadFirst(reader), ImagesTag) is not { } images) return false;
        var end = images.Start + images.Length;
        for (var at = images.Start; at < end && reader.TryUInt32(at, out var type); at += ImageBytes)
        {
            if ((type & 0xFF0000) == 0x020000) return true;
        }
        return false;
    }
}
