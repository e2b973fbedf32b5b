using System.Buffers.Binary;
using System.Text;
using ImageMagick;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Creates photos that store a gain map as an iPhone does.</summary>
internal static class IphoneFile
{
    // Tag 33 is 3/2, and tag 48 is 0/1.
    public static readonly byte[] MakerNote =
    [
        .. "Apple iOS\0\0\u0001MM"u8, 0, 2, 0, 33, 0, 10, 0, 0, 0, 1, 0, 0, 0, 44,
        0, 48, 0, 10, 0, 0, 0, 1, 0, 0, 0, 52, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1,
    ];

    public static byte[] Jpeg(Raster image, Raster map) =>
    [
        0xFF, 0xD8, .. JpegSegments.Build(JpegSegments.App2, JpegSegments.IndexName, new byte[8]),
        .. JpegSegments.Build(0xEA, [], MakerNote), .. image.Encode(MagickFormat.Jpeg)[2..], 0xFF, 0xD8,
        .. JpegSegments.Build(JpegSegments.App1, JpegSegments.XmpName, [.. "<HDRGainMap:HDRGainMapVersion/>"u8]),
        .. map.Encode(MagickFormat.Jpeg)[2..],
    ];

    /// <summary>Encodes the gain map as an alpha channel, and then changes the type of that auxiliary image.</summary>
    public static byte[] Heic(Raster image, Raster map)
    {
        var heic = Encoders.Heic(
            Raster.Paint(image.Width, image.Height, (x, y) => image[x, y] with { Alpha = map[x, y].Red }).Png(),
            "-q", "95");
        var (old, type) = ("urn:mpeg:hevc:2015:auxid:1"u8.ToArray(), Encoding.ASCII.GetBytes(HdrProbe.AppleType));
        var (at, added) = (heic.AsSpan().IndexOf(old), type.Length - old.Length);
        foreach (var box in (string[])["meta", "iprp", "ipco", "auxC"]) Add(Find(box) - 4);
        // Each of the two items has a base offset, which follows its ID and a reference, and one extent.
        foreach (var item in (int[])[0, 1]) Add(Find("iloc") + 16 + (18 * item));
        byte[] note = [0, 0, 0, (byte)(MakerNote.Length + 8), .. "free"u8, .. MakerNote];
        return [.. heic[..at], .. type, .. heic[(at + old.Length)..], .. note];

        int Find(string box) => heic.AsSpan().IndexOf(Encoding.ASCII.GetBytes(box));

        void Add(int field) => BinaryPrimitives.WriteInt32BigEndian(
            heic.AsSpan(field), BinaryPrimitives.ReadInt32BigEndian(heic.AsSpan(field)) + added);
    }
}
