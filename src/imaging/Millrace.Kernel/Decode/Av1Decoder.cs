using Millrace.Imaging.KernelProtocol;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes AV1 with the verdict of libaom, which libvips uses too, so that a damaged file gets it on every route. dav1d
/// is faster and checks the tiles as strictly, but not the headers. It therefore gets only those that libaom accepts.
/// </summary>
internal static class Av1Decoder
{
    public static bool IsAvailable => OptionalCodecs.IsWorking(OptionalCodec.FastAvifOutput);

    /// <summary>Decodes consecutive frames. Returns false if one is corrupt, too large or rejected.</summary>
    public static bool Decode(IEnumerable<ReadOnlyMemory<byte>> frames, long pixelsMax, TileConsumer consumer)
    {
        var usesDav1d = OptionalCodecs.IsWorking(OptionalCodec.FastAvifInput)
            && AomDecoder.AcceptsHeaders(frames.FirstOrDefault().Span, pixelsMax);
        return usesDav1d
            ? Dav1dDecoder.Decode(frames, pixelsMax, consumer)
            : AomDecoder.Decode(frames, pixelsMax, consumer);
    }
}
