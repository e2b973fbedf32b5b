using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.FastPath;

namespace Millrace.Kernel.Conversion;

/// <summary>Loads the optional libraries that only make conversions faster. libvips works without them.</summary>
internal static class Accelerators
{
    private const int Side = 16;

    /// <summary>Loads and tests each installed library. Must be called before the sandbox is enabled.</summary>
    /// <param name="avif">An AVIF file that libvips has written.</param>
    public static void Load(byte[] avif, Action<OptionalCodec?> announce)
    {
        OptionalCodecs.Load(OptionalCodec.FastAvifInput, announce, () =>
        {
            Dav1dDecoder.Load();
            if (Dav1dDecoder.Version is not null) Confirm(OptionalCodec.FastAvifInput, CanDecode(avif));
        });
        OptionalCodecs.Load(OptionalCodec.FastHeicInput, announce, () =>
        {
            De265Decoder.Load();
            if (De265Decoder.Version is not null) Confirm(OptionalCodec.FastHeicInput, CanDecode(CodecSamples.Heic));
        });
        OptionalCodecs.Load(OptionalCodec.FastAvifOutput, announce, () =>
        {
            AomEncoder.Load();
            if (AomEncoder.Version is not null) Confirm(OptionalCodec.FastAvifOutput, CanEncode());
        });
    }

    /// <summary>Describes the working libraries for <see cref="KernelHello.Build"/>.</summary>
    public static string DescribeBuild() => Describe(OptionalCodec.FastAvifInput, Dav1dDecoder.Version)
        + Describe(OptionalCodec.FastHeicInput, De265Decoder.Version)
        + Describe(OptionalCodec.FastAvifOutput, AomEncoder.Version);

    private static string Describe(OptionalCodec codec, Version? version) =>
        OptionalCodecs.IsWorking(codec) ? $"; {codec.Library} {version}" : "";

    private static void Confirm(OptionalCodec codec, bool works)
    {
        if (!works) throw new InvalidOperationException("The library failed to process a test image.");
        OptionalCodecs.Confirm(codec);
    }

    private static bool CanDecode(byte[] sample)
    {
        var source = HeifSource.Parse(sample, HeaderProbe.Read(sample).Header!);
        using var planes = source?.Resize(new ScalePlan(Side, Side, Side, Side, Side, Side), (0, 0), sampling: 2);
        return planes is not null;
    }

    private static bool CanEncode()
    {
        using var planes = PlaneBuilder.FromPixels(new byte[Side * Side * 3], Side, Side, sampling: 2);
        return PlanarEncoder.Encode(planes, Transform.None, ImageFormat.Avif, quality: 50) is not null;
    }
}
