using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decompresses the LZW data of a TIFF strip (TIFF 6.0, section 13). Every string in the table has already been written
/// to the output, so the table stores only its position and length.
/// </summary>
internal static class TiffLzw
{
    /// <summary>The position of the output in the buffer. The strings of one byte precede it.</summary>
    public const int OutputAt = 256;

    /// <summary>The bytes that the buffer needs after the output, because the last string is written whole.</summary>
    public const int Slack = Codes + 32;

    private const int Codes = 4096;
    private const int BitsMax = 12;
    private const int Clear = 256;
    private const int FirstFree = 258;

    /// <summary>Returns false if the data is corrupt or ends before the output has the given length.</summary>
    public static bool TryDecompress(ReadOnlySpan<byte> data, Span<byte> buffer, int length)
    {
        // The last entry absorbs the strings that follow a full table.
        Span<(int Start, int Length)> table = stackalloc (int, int)[Codes + 1];
        for (var i = 0; i < Clear; i++) (buffer[i], table[i]) = ((byte)i, (i, 1));
        if (ReadCode(data, 0, 9) != Clear) return false;
        var (position, next) = (0L, FirstFree);
        for (int at = OutputAt, end = OutputAt + length; at < end;)
        {
            var bits = Math.Min(BitsMax, BitOperations.Log2((uint)next) + 1);
            var code = ReadCode(data, position, bits);
            position += bits;
            if (code == Clear)
            {
                next = FirstFree;
                continue;
            }
            if (code >= next || table[code] is not (var start, > 0 and var count)) return false;
            Copy(buffer, start, at, count);
            // The next string supplies the last byte of this entry.
            table[next] = (at, count + 1);
            next = Math.Min(next + 1, Codes);
            at += count;
        }
        return true;
    }

    // Returns an invalid code after the end of the data.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadCode(ReadOnlySpan<byte> data, long position, int bits)
    {
        var rest = data[(int)(position >> 3)..];
        var skipped = (int)position & 7;
        if (!BinaryPrimitives.TryReadUInt32BigEndian(rest, out var word))
        {
            if (skipped + bits > 8 * rest.Length) return Codes;
            word = (uint)((rest[0] << 24) | (rest[1] << 16) | (rest[^1] << 8));
        }
        return (int)(word << skipped >> (32 - bits));
    }

    // The newest string ends with the first byte of its own copy.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Copy(Span<byte> buffer, int from, int to, int count)
    {
        var step = Vector128<byte>.Count;
        Vector128.Create<byte>(buffer.Slice(from, step)).CopyTo(buffer.Slice(to, step));
        if (count > step) buffer.Slice(from, count).CopyTo(buffer[to..]);
        if (from + count > to) buffer[to + count - 1] = buffer[from];
    }
}
