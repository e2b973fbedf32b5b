namespace Millrace.Primitives;

/// <summary>Checksums for the projects that must not reference the package System.IO.Hashing.</summary>
public static class Checksums
{
    private const uint Polynomial = 0xEDB88320;

    private static readonly uint[] Table = [.. Enumerable.Range(0, 256).Select(ComputeTableEntry)];

    /// <summary>Computes the CRC-32 of PNG and gzip. The framework has only CRC-32C.</summary>
    public static uint ComputeCrc32(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        foreach (var value in bytes) crc = (crc >> 8) ^ Table[(byte)(crc ^ value)];
        return ~crc;
    }

    private static uint ComputeTableEntry(int value)
    {
        var crc = (uint)value;
        for (var bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) * Polynomial);
        return crc;
    }
}
