using System.Buffers.Binary;
using System.IO.Compression;

namespace Millrace.Kernel.Decode;

/// <summary>Decompresses one channel of a Photoshop layer or flattened image, row by row from the top.</summary>
internal sealed class PsdChannel : IDisposable
{
    private const int Raw = 0;
    private const int PackBits = 1;
    private const int Zip = 2;
    private const int ZipWithPrediction = 3;

    private readonly PsdReader _data;
    private readonly PsdReader? _rowLengths;
    private readonly ZLibStream? _inflater;
    private readonly int _predictedBytes;

    private PsdChannel(PsdReader data, PsdReader? rowLengths) => (_data, _rowLengths) = (data, rowLengths);

    private PsdChannel(PsdReader data, int predictedBytes)
    {
        (_data, _predictedBytes) = (data, predictedBytes);
        _inflater = new ZLibStream(
            new MemoryStream(data.Rest.Array!, data.Rest.Offset, data.Rest.Count), CompressionMode.Decompress);
    }

    /// <summary>Opens a channel of a layer.</summary>
    /// <param name="data">The compression method, followed by the data.</param>
    public static PsdChannel OpenLayer(PsdReader data, int height, int sampleBytes) => data.ReadInt16() switch
    {
        Raw => new(data, rowLengths: null),
        PackBits => new(data, data.ReadSection(height * GetLengthBytes(data))),
        Zip => new(data, predictedBytes: 0),
        ZipWithPrediction => new(data, sampleBytes),
        _ => throw ImageDecodeException.Damaged("PSD"),
    };

    /// <summary>Opens the first channels of the flattened image. They do not need to be disposed.</summary>
    public static PsdChannel[] OpenFlattened(PsdFile file, int count, int rowBytes)
    {
        var data = file.Flattened;
        var compression = data.ReadInt16();
        if (compression is not (Raw or PackBits))
            throw ImageDecodeException.Unsupported("ZIP-compressed PSD image data is not supported.");
        var tableBytes = compression == Raw ? 0 : file.Height * GetLengthBytes(data);
        var tables = data.ReadSection(file.Channels * tableBytes);
        var channels = new PsdChannel[count];
        for (var i = 0; i < count; i++)
        {
            var table = tables.ReadSection(tableBytes);
            channels[i] = compression == Raw
                ? new(data.ReadSection((long)rowBytes * file.Height), rowLengths: null)
                : new(data.ReadSection(Sum(new PsdReader(table.Rest, data.IsLarge))), table);
        }
        return channels;
    }

    /// <summary>Reads the next row. Samples of 16 bits are big-endian.</summary>
    /// <exception cref="InvalidDataException">The ZIP data is corrupt.</exception>
    public void Read(Span<byte> row)
    {
        if (_rowLengths is not null) Unpack(_data.ReadBytes(ReadRowLength(_rowLengths)), row);
        else if (_inflater is null) _data.ReadBytes(row.Length).AsSpan().CopyTo(row);
        else if (_inflater.ReadAtLeast(row, row.Length, throwOnEndOfStream: false) < row.Length)
            throw ImageDecodeException.Damaged("PSD");
        if (_predictedBytes > 0) AddPrediction(row);
    }

    public void Dispose() => _inflater?.Dispose();

    private static long GetLengthBytes(PsdReader data) => data.IsLarge ? 4 : 2;

    private static long ReadRowLength(PsdReader table) =>
        table.IsLarge ? (uint)table.ReadInt32() : (ushort)table.ReadInt16();

    private static long Sum(PsdReader table)
    {
        var sum = 0L;
        while (table.Rest.Count > 0) sum += ReadRowLength(table);
        return sum;
    }

    // Decodes PackBits, in which each count introduces either literal bytes or a repeated byte.
    private static void Unpack(ReadOnlySpan<byte> packed, Span<byte> row)
    {
        var at = 0;
        while (!row.IsEmpty && at + 1 < packed.Length)
        {
            var count = (int)(sbyte)packed[at++];
            if (count == sbyte.MinValue) continue;
            var length = Math.Min(Math.Abs(count) + 1, row.Length);
            if (count < 0) row[..length].Fill(packed[at++]);
            else if (at + length > packed.Length) break;
            else packed.Slice(at, length).CopyTo(row);
            if (count >= 0) at += length;
            row = row[length..];
        }
        if (!row.IsEmpty) throw ImageDecodeException.Damaged("PSD");
    }

    // Each stored sample is the difference from the sample to its left.
    private void AddPrediction(Span<byte> row)
    {
        if (_predictedBytes == 1)
        {
            for (var at = 1; at < row.Length; at++) row[at] += row[at - 1];
            return;
        }
        ushort sample = 0;
        for (var at = 0; at < row.Length; at += 2)
        {
            sample += BinaryPrimitives.ReadUInt16BigEndian(row[at..]);
            BinaryPrimitives.WriteUInt16BigEndian(row[at..], sample);
        }
    }
}
