using Millrace.Imaging.Formats;

namespace Millrace.Kernel.FastPath;

/// <summary>Receives a tile, whose samples are valid only during the call. Returns false to reject it.</summary>
internal delegate bool TileConsumer(DecodedTile tile);

/// <summary>The 8-bit planes of one decoded AV1 or HEVC picture, in the decoder's memory.</summary>
/// <param name="Planes">The address and the stride of the Y, Cb and Cr planes.</param>
/// <param name="ChromaFormat">0 for grayscale, 1 for 4:2:0, 2 for 4:2:2 and 3 for 4:4:4, as in both codecs.</param>
/// <param name="Color">The color encoding that the coded data declares.</param>
internal sealed record DecodedTile(
    int Width, int Height, int ChromaFormat, (nint Start, nint Stride)[] Planes, CodePoints Color)
{
    /// <summary>The number of pixels per sample of a component, in each direction.</summary>
    public (int Across, int Down) GetSampling(int component) =>
        component == 0 ? (1, 1) : (ChromaFormat < 3 ? 2 : 1, ChromaFormat < 2 ? 2 : 1);

    public unsafe ReadOnlySpan<byte> GetRow(int component, int y)
    {
        var (across, down) = GetSampling(component);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)y, (uint)((Height + down - 1) / down));
        return new((byte*)(Planes[component].Start + (y * Planes[component].Stride)), (Width + across - 1) / across);
    }
}
