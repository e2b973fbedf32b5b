using System.Buffers.Binary;
using Millrace.Kernel.Decode;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>What an encoder is given that is not libvips'.</summary>
/// <param name="Pixels">Row by row, a byte a channel; transparency is not multiplied into the others.</param>
/// <param name="Width">Pixels.</param>
/// <param name="Height">Pixels.</param>
/// <param name="Channels">1 or 3, and one more for transparency.</param>
/// <param name="Notes">What the file shall say of it; without a profile the picture is in sRGB.</param>
internal sealed record RawPicture(byte[] Pixels, int Width, int Height, int Channels, PictureNotes Notes)
{
    private const string Profile = "icc-profile-data";
    private const string Xmp = "xmp-data";
    private const string Exif = "exif-data";
    private const string ExifFields = "exif-";
    private const int FirstChunk = 8;
    private const int ChunkHeader = 8;
    private const int ChunkSum = 4;

    /// <summary>Whether a channel tells of transparency.</summary>
    public bool HasAlpha => Channels is 2 or 4;

    /// <summary>Reads an image of 8 bits a channel.</summary>
    /// <param name="image">Its pixels are read once.</param>
    /// <param name="keep">What of its metadata stays.</param>
    public static RawPicture Of(Image image, Enums.ForeignKeep keep)
    {
        var notes = new PictureNotes
        {
            Profile = keep.HasFlag(Enums.ForeignKeep.Icc) ? Block(image, Profile) : null,
            Exif = keep.HasFlag(Enums.ForeignKeep.Exif) ? ExifOf(image) : null,
            Xmp = keep.HasFlag(Enums.ForeignKeep.Xmp) ? Block(image, Xmp) : null,
        };
        return new RawPicture(image.WriteToMemory<byte>(), image.Width, image.Height, image.Bands, notes);
    }

    private static byte[]? Block(Image image, string field) =>
        image.Contains(field) ? image.Get(field) as byte[] : null;

    // libvips makes the block of its fields only when it writes a file: so a black one is written, of the same sides.
    private static byte[]? ExifOf(Image image)
    {
        var fields = image.GetFields().Where(field => field.StartsWith(ExifFields, StringComparison.Ordinal)).ToList();
        if (fields.Count == 0) return null;
        using var black = Image.Black(image.Width, image.Height);
        using var sized = black.Copy(xres: image.Xres, yres: image.Yres);
        using var noted = sized.Mutate(mutable =>
        {
            foreach (var field in fields)
            {
                mutable.Set(field == Exif ? GValue.BlobType : GValue.GStrType, field, image.Get(field));
            }
        });
        var exif = Chunk(noted.PngsaveBuffer(compression: 1, bitdepth: 1, keep: Enums.ForeignKeep.Exif), "eXIf"u8);
        // These formats are shown as their pixels lie, whatever EXIF says.
        BoxedExif.Straighten(exif);
        return exif;
    }

    private static byte[]? Chunk(byte[] png, ReadOnlySpan<byte> kind)
    {
        for (var at = FirstChunk; at + ChunkHeader < png.Length;)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(png.AsSpan(at));
            if (png.AsSpan(at + 4, 4).SequenceEqual(kind)) return png.AsSpan(at + ChunkHeader, length).ToArray();
            at += ChunkHeader + length + ChunkSum;
        }
        return null;
    }
}
