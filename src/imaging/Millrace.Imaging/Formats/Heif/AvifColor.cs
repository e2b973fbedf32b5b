using System.Buffers.Binary;

namespace Millrace.Imaging.Formats.Heif;

/// <summary>Marks the samples of an AVIF as PQ or HLG, which the libvips encoder cannot do.</summary>
public static class AvifColor
{
    private const int BoxHeader = 8;
    private const int CodePointsBox = 19;
    private const byte Bt601Matrix = 6;

    /// <summary>
    /// Replaces the ICC profile of a lossy AVIF with code points. Its space becomes a free box after the meta box, so
    /// that the image data keeps its offsets.
    /// </summary>
    /// <exception cref="InvalidDataException">The file has no profile.</exception>
    public static void Declare(byte[] avif, ColorDescription coding)
    {
        var (primaries, transfer) = coding.GetHdrCodePoints();
        var properties = HeifItems.FindBox(avif, "iprp"u8);
        if (!AvifHeader.TryFind(avif, "meta"u8, out var meta) || !AvifHeader.TryFind(properties, "ipco"u8, out var list)
            || !AvifHeader.TryFind(list, "colr"u8, out var color) || color.StartsWith("nclx"u8)
            || AvifRange.ReadHeaders(avif, HeifItems.ReadPrimaryId(avif)!.Value, HeifLocations.Read(avif)!)
                is not [var (dataAt, header)])
        {
            throw new InvalidDataException("The AVIF encoder wrote an unexpected structure.");
        }
        header.Write(avif.AsSpan(dataAt), primaries, transfer);
        var (start, end) = (Locate(avif, color), Locate(avif, meta) + BoxHeader + meta.Length);
        var freed = BoxHeader + color.Length - CodePointsBox;
        foreach (var box in (int[])[Locate(avif, meta), Locate(avif, properties), Locate(avif, list), start])
            WriteSize(avif, box, BinaryPrimitives.ReadInt32BigEndian(avif.AsSpan(box)) - freed);
        var matrix = header.Matrix is null or 2 ? Bt601Matrix : (byte)header.Matrix;
        byte[] body = [.. "nclx"u8, 0, primaries, 0, transfer, 0, matrix, (byte)(header.IsFullRange ? 0x80 : 0)];
        body.CopyTo(avif, start + BoxHeader);
        avif.AsSpan((start + CodePointsBox + freed)..end).CopyTo(avif.AsSpan(start + CodePointsBox));
        avif.AsSpan(end - freed, freed).Clear();
        WriteSize(avif, end - freed, freed);
        "free"u8.CopyTo(avif.AsSpan(end - freed + 4));
    }

    private static int Locate(byte[] file, ReadOnlySpan<byte> body)
    {
        file.AsSpan().Overlaps(body, out var offset);
        return offset - BoxHeader;
    }

    private static void WriteSize(byte[] file, int box, int size) =>
        BinaryPrimitives.WriteInt32BigEndian(file.AsSpan(box), size);
}
