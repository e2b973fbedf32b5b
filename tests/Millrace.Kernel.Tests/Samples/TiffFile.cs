using System.IO.Compression;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Writes TIFF files with arbitrary tags and one strip per page or plane.</summary>
internal sealed class TiffFile
{
    private const ushort Text = 2;
    private const ushort Short = 3;
    private const ushort Long = 4;
    private readonly SortedDictionary<ushort, (ushort Type, int Count, byte[] Values)> _tags = [];
    private readonly byte[] _pixels;

    /// <summary>Creates a page.</summary>
    /// <param name="channels">Number of channels per pixel.</param>
    /// <param name="bits">Number of bits per channel.</param>
    /// <param name="photometric">The photometric interpretation, for example 2 for RGB.</param>
    /// <param name="pixels">The raw strip data.</param>
    public TiffFile(int width, int height, int channels, int bits, int photometric, byte[] pixels)
    {
        _pixels = pixels;
        With(256, width).With(257, height).With(258, [.. Enumerable.Repeat(bits, channels)]).With(259, 1)
            .With(262, photometric).With(277, channels).With(278, height);
    }

    /// <summary>Creates a page of one color, with interleaved or planar channels.</summary>
    public static TiffFile Plain(int photometric, byte[] color, bool planar = false)
    {
        const int side = 40;
        var pixels = planar
            ? color.SelectMany(channel => Enumerable.Repeat(channel, side * side))
            : Enumerable.Repeat(color, side * side).SelectMany(pixel => pixel);
        return new TiffFile(side, side, color.Length, 8, photometric, [.. pixels]).With(284, planar ? 2 : 1);
    }

    /// <summary>Sets a tag with 16-bit values.</summary>
    public TiffFile With(ushort tag, params int[] values)
    {
        _tags[tag] = (Short, values.Length, [.. values.SelectMany(value => BitConverter.GetBytes((ushort)value))]);
        return this;
    }

    /// <summary>Sets a tag with 32-bit values.</summary>
    public TiffFile WithLongs(ushort tag, params int[] values)
    {
        _tags[tag] = Longs(values);
        return this;
    }

    /// <summary>Writes an RGB file whose directory precedes its pixels, so that it can be opened after a cut.</summary>
    /// <param name="isTiled">Whether to write Deflate tiles of 32 × 32 pixels, or strips of 32 rows.</param>
    public static byte[] CreateStreamable(Raster picture, bool isTiled)
    {
        const int side = 32, headerBytes = 400, deflate = 8;
        var partWidth = isTiled ? side : picture.Width;
        var (offsets, lengths, data) = (new List<int>(), new List<int>(), new List<byte>());
        for (var top = 0; top < picture.Height; top += side)
        {
            for (var left = 0; left < picture.Width; left += partWidth)
            {
                var rows = isTiled ? side : Math.Min(side, picture.Height - top);
                var part = Deflate(picture, left, top, partWidth, rows);
                offsets.Add(headerBytes + data.Count);
                lengths.Add(part.Length);
                data.AddRange(part);
            }
        }
        var page = new TiffFile(picture.Width, picture.Height, 3, 8, 2, []).With(259, deflate);
        if (isTiled) page.With(322, side).With(323, side).WithLongs(324, [.. offsets]).WithLongs(325, [.. lengths]);
        else page.With(278, side).WithLongs(273, [.. offsets]).WithLongs(279, [.. lengths]);
        var header = page.ToArray();
        return [.. header, .. new byte[headerBytes - header.Length], .. data];
    }

    /// <summary>Sets a text tag without adding a null terminator.</summary>
    public TiffFile With(ushort tag, ReadOnlySpan<byte> text)
    {
        _tags[tag] = (Text, text.Length, text.ToArray());
        return this;
    }

    public byte[] ToArray() => Join(this);

    /// <summary>Writes a multi-page file.</summary>
    public static byte[] Join(params TiffFile[] pages)
    {
        var file = new List<byte>([.. "II*\0"u8, 0, 0, 0, 0]);
        var link = 4;
        foreach (var page in pages) link = page.Append(file, link);
        return [.. file];
    }

    // Appends the pixels, the out-of-line tag values and the directory. Returns the position of the field that links to
    // the next directory.
    private int Append(List<byte> file, int link)
    {
        if (_pixels.Length > 0) AppendStrips(file);
        if (file.Count % 2 == 1) file.Add(0);
        var entries = new List<byte>(BitConverter.GetBytes((ushort)_tags.Count));
        foreach (var (tag, (type, count, values)) in _tags)
        {
            entries.AddRange([.. BitConverter.GetBytes(tag), .. BitConverter.GetBytes(type)]);
            entries.AddRange(BitConverter.GetBytes(count));
            if (values.Length <= 4)
            {
                entries.AddRange([.. values, .. new byte[4 - values.Length]]);
                continue;
            }
            entries.AddRange(BitConverter.GetBytes(file.Count));
            file.AddRange([.. values, .. new byte[values.Length & 1]]);
        }
        var at = BitConverter.GetBytes(file.Count);
        for (var i = 0; i < 4; i++) file[link + i] = at[i];
        file.AddRange([.. entries, 0, 0, 0, 0]);
        return file.Count - 4;
    }

    private void AppendStrips(List<byte> file)
    {
        var planes = _tags.TryGetValue(284, out var planar) && planar.Values[0] == 2 ? _tags[258].Count : 1;
        var size = _pixels.Length / planes;
        _tags[273] = Longs([.. Enumerable.Range(0, planes).Select(plane => file.Count + (plane * size))]);
        _tags[279] = Longs([.. Enumerable.Repeat(size, planes)]);
        file.AddRange(_pixels);
    }

    // A tile that extends beyond the image repeats its last pixels.
    private static byte[] Deflate(Raster picture, int left, int top, int width, int height)
    {
        var part = Raster.Paint(width, height, (x, y) =>
            picture[Math.Min(left + x, picture.Width - 1), Math.Min(top + y, picture.Height - 1)]);
        using var packed = new MemoryStream();
        using (var zlib = new ZLibStream(packed, CompressionLevel.Optimal))
            zlib.Write([.. part.Rgba.Where((_, i) => i % 4 < 3)]);
        return packed.ToArray();
    }

    private static (ushort Type, int Count, byte[] Values) Longs(int[] values) =>
        (Long, values.Length, [.. values.SelectMany(value => BitConverter.GetBytes(value))]);
}
