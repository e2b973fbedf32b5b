using System.Collections;
using System.Text;
using Microsoft.Win32.SafeHandles;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Millrace.Kernel.Typefaces;

/// <summary>Reads the cmap table of a TrueType or OpenType font. Pango cannot use any other kind of font.</summary>
internal static class CharacterMap
{
    private const int HeaderBytes = 12;
    private const int RecordBytes = 16;
    private const int DirectoryBytesMax = 4_096;
    private const int TableBytesMax = 8 << 20;
    private const int FacesMax = 64;

    /// <summary>Sets the bit of each character that has a glyph.</summary>
    public static void AddTo(BitArray characters, SafeFileHandle font)
    {
        try
        {
            foreach (var face in FindFaces(font)) AddTable(characters, ReadTable(font, face));
        }
        catch (ArgumentOutOfRangeException)
        {
            // The font is damaged, so fontconfig ignores it too.
        }
    }

    private static long[] FindFaces(SafeFileHandle font)
    {
        var header = Read(font, 0, DirectoryBytesMax);
        var signature = Encoding.Latin1.GetString(header, 0, 4);
        if (signature is "\0\u0001\0\0" or "OTTO" or "true") return [0];
        if (signature != "ttcf") return [];
        var count = (int)Math.Min(ReadUInt32BigEndian(header.AsSpan(8)), FacesMax);
        return [.. Enumerable.Range(0, count).Select(i => ReadUInt32BigEndian(header.AsSpan(HeaderBytes + (4 * i))))];
    }

    private static byte[] ReadTable(SafeFileHandle font, long face)
    {
        var directory = Read(font, face, DirectoryBytesMax).AsSpan();
        for (var i = 0; i < ReadUInt16BigEndian(directory[4..]); i++)
        {
            var record = directory[(HeaderBytes + (i * RecordBytes))..];
            if (!record.StartsWith("cmap"u8)) continue;
            var length = (int)Math.Min(ReadUInt32BigEndian(record[12..]), TableBytesMax);
            return Read(font, ReadUInt32BigEndian(record[8..]), length);
        }
        return [];
    }

    private static void AddTable(BitArray characters, ReadOnlySpan<byte> table)
    {
        HashSet<int> offsets = [];
        for (var i = 0; !table.IsEmpty && i < ReadUInt16BigEndian(table[2..]); i++)
        {
            var record = table[(4 + (8 * i))..];
            var isUnicode = record is [0, 0, ..] or [0, 3, 0, 1 or 10, ..];
            if (isUnicode) offsets.Add(ReadInt32BigEndian(record[4..]));
        }
        foreach (var offset in offsets)
        {
            var format = ReadUInt16BigEndian(table[offset..]);
            if (format == 4) AddSegments(characters, table[offset..]);
            if (format == 12) AddGroups(characters, table[offset..]);
        }
    }

    // Format 4 has four parallel arrays. A segment can point into a list of glyphs, in which 0 means none.
    private static void AddSegments(BitArray characters, ReadOnlySpan<byte> map)
    {
        int arrayBytes = ReadUInt16BigEndian(map[6..]);
        for (var at = 0; at < arrayBytes; at += 2)
        {
            int last = ReadUInt16BigEndian(map[(14 + at)..]);
            int first = ReadUInt16BigEndian(map[(16 + arrayBytes + at)..]);
            var pointer = map[(16 + (3 * arrayBytes) + at)..];
            int distance = ReadUInt16BigEndian(pointer);
            for (var code = first; code <= last && code < char.MaxValue; code++)
            {
                var glyph = distance + (2 * (code - first));
                characters[code] |= distance == 0 || ReadUInt16BigEndian(pointer[glyph..]) > 0;
            }
        }
    }

    private static void AddGroups(BitArray characters, ReadOnlySpan<byte> map)
    {
        for (var i = 0; i < ReadInt32BigEndian(map[12..]); i++)
        {
            var group = map[(16 + (12 * i))..];
            var last = ReadInt32BigEndian(group[4..]);
            for (var code = ReadInt32BigEndian(group); code <= last; code++) characters[code] = true;
        }
    }

    private static byte[] Read(SafeFileHandle font, long offset, int length)
    {
        var bytes = new byte[length];
        _ = RandomAccess.Read(font, bytes, offset);
        return bytes;
    }
}
