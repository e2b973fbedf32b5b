using System.Buffers.Binary;
using Millrace.Imaging.Formats.Heif;

namespace Millrace.Kernel.Decode;

/// <summary>Splits a HEIC tile into its NAL units (ISO/IEC 14496-15).</summary>
internal static class HevcUnits
{
    // The positions in the hvcC box of the size of a NAL unit's length field, and of the arrays of parameter sets.
    private const int LengthSizeAt = 21;
    private const int ArraysAt = 23;

    /// <summary>Passes on the parameter sets and then the data. Returns false if one is corrupt or rejected.</summary>
    public static bool Read(HeifTile tile, Func<ReadOnlySpan<byte>, bool> consumer)
    {
        if (!ReadParameterSets(tile.Configuration, consumer)) return false;
        for (var rest = tile.Data.Span; !rest.IsEmpty;)
        {
            if (!BinaryPrimitives.TryReadUInt32BigEndian(rest, out var length)) return false;
            if (!ReadUnit(ref rest, sizeof(uint), length, consumer)) return false;
        }
        return true;
    }

    // Each array has a type, a count, and NAL units with 16-bit lengths.
    private static bool ReadParameterSets(ReadOnlySpan<byte> configuration, Func<ReadOnlySpan<byte>, bool> consumer)
    {
        if (configuration.Length < ArraysAt || (configuration[LengthSizeAt] & 3) != sizeof(uint) - 1) return false;
        var rest = configuration[ArraysAt..];
        for (var arrays = configuration[ArraysAt - 1]; arrays > 0; arrays--)
        {
            if (rest.Length < 3) return false;
            var count = BinaryPrimitives.ReadUInt16BigEndian(rest[1..]);
            for (rest = rest[3..]; count > 0; count--)
            {
                if (!BinaryPrimitives.TryReadUInt16BigEndian(rest, out var length)) return false;
                if (!ReadUnit(ref rest, sizeof(ushort), length, consumer)) return false;
            }
        }
        return true;
    }

    private static bool ReadUnit(
        scoped ref ReadOnlySpan<byte> rest, int prefix, long length, Func<ReadOnlySpan<byte>, bool> consumer)
    {
        if (length == 0 || length > rest.Length - prefix) return false;
        var unit = rest.Slice(prefix, (int)length);
        rest = rest[(prefix + unit.Length)..];
        return consumer(unit);
    }
}
