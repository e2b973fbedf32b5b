using Millrace.Imaging.Formats.Heif;

namespace Millrace.Kernel.Decode;

/// <summary>Receives a tile, whose samples are valid only during the call. Returns false to reject it.</summary>
internal delegate bool TileConsumer(DecodedTile tile);

/// <summary>The planes of one decoded AV1 or HEVC picture, in the decoder's memory.</summary>
/// <param name="Planes">The address and the stride of the Y, Cb and Cr planes.</param>
/// <param name="ChromaFormat">0 for grayscale, 1 for 4:2:0, 2 for 4:2:2 and 3 for 4:4:4, as in both codecs.</param>
/// <param name="Color">The color encoding that the coded data declares.</param>
/// <param name="Bits">The bit depth. Samples of more than 8 bits take two bytes.</param>
internal sealed record DecodedTile(
    int Width, int Height, int ChromaFormat, (nint Start, nint Stride)[] Planes, CodePoints Color, int Bits = 8)
{
    /// <summary>The number of pixels per sample of a component, in each direction.</summary>
    public (int Across, int Down) GetSampling(int component) =>
        component == 0 ? (1, 1) : (ChromaFormat < 3 ? 2 : 1, ChromaFormat < 2 ? 2 : 1);

    public unsafe ReadOnlySpan<byte> GetRow(int component, int y)
    {
        var (across, down) = GetSampling(component);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)y, (uint)((Height + down - 1) / down));
        var bytes = (Width + across - 1) / across * (Bits > 8 ? 2 : 1);
        return new((byte*)(Planes[component].Start + (y * Planes[component].Stride)), bytes);
    }
}
