using System.Buffers.Binary;

namespace Millrace.Jpeg.Codec;

/// <summary>The number of blocks in a frame and in each of its components, for <see cref="ScanSkipper"/>.</summary>
/// <param name="Mcus">The number of MCUs in an interleaved scan.</param>
internal sealed record FrameBlocks(bool IsProgressive, int Mcus, ComponentBlocks[] Components)
{
    private const int FixedBytes = 6;
    private const int ComponentBytes = 3;
    private const int ComponentsMax = 4;
    private const int SamplingMax = 4;

    /// <summary>Parses the body of a frame header. Returns null if it is invalid.</summary>
    public static FrameBlocks? Parse(ReadOnlySpan<byte> body, bool isProgressive)
    {
        if (body is not [_, _, _, _, _, > 0 and <= ComponentsMax and var count, ..]) return null;
        if (body.Length != FixedBytes + (count * ComponentBytes)) return null;
        int height = BinaryPrimitives.ReadUInt16BigEndian(body[1..]);
        int width = BinaryPrimitives.ReadUInt16BigEndian(body[3..]);
        var all = body[FixedBytes..].ToArray().Chunk(ComponentBytes)
            .Select(each => (Id: each[0], Across: each[1] >> 4, Down: each[1] & 0xF)).ToList();
        if (all.Exists(one => one.Across is 0 or > SamplingMax || one.Down is 0 or > SamplingMax)) return null;
        var mcuWidth = all.Max(one => one.Across) * Component.BlockSide;
        var mcuHeight = all.Max(one => one.Down) * Component.BlockSide;
        return new(isProgressive, Count(1, 1), [.. all.Select(one => Describe(one.Id, one.Across, one.Down))]);

        int Count(int across, int down) =>
            Component.DivideRoundingUp(width * across, mcuWidth) * Component.DivideRoundingUp(height * down, mcuHeight);

        ComponentBlocks Describe(byte id, int across, int down) =>
            new(id, across * down, Count(across, down), new ulong[isProgressive ? Count(across, down) : 0]);
    }
}

/// <summary>The blocks of one component.</summary>
/// <param name="PerMcu">The number of blocks per MCU in an interleaved scan.</param>
/// <param name="Count">The number of blocks in a non-interleaved scan.</param>
/// <param name="NonZero">For each block of a progressive frame, a bit mask of the nonzero coefficients so far.</param>
internal sealed record ComponentBlocks(byte Id, int PerMcu, int Count, ulong[] NonZero);
