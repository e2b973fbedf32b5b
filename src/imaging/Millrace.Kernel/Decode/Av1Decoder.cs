using Millrace.Imaging.KernelProtocol;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes AV1 with dav1d, or else with libaom, which is slower. Both reject a tile that does not end properly, as the
/// libaom in libvips does, so a damaged file gets the same verdict on every route.
/// </summary>
internal static class Av1Decoder
{
    public static bool IsAvailable => HasDav1d || OptionalCodecs.IsWorking(OptionalCodec.FastAvifOutput);

    private static bool HasDav1d => OptionalCodecs.IsWorking(OptionalCodec.FastAvifInput);

    /// <summary>Decodes consecutive frames. Returns false if one is corrupt, too large or rejected.</summary>
    public static bool Decode(IEnumerable<ReadOnlyMemory<byte>> frames, long pixelsMax, TileConsumer consumer) =>
        HasDav1d ? Dav1dDecoder.Decode(frames, pixelsMax, consumer) : AomDecoder.Decode(frames, pixelsMax, consumer);
}
