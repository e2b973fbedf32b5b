using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Probing;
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
    /// <param name="getSample">Returns a small file in the given format.</param>
    /// <param name="loadIfNeeded">Runs the action that loads and tests a codec, unless the codec is not needed.</param>
    public static void Load(Func<ImageFormat, byte[]> getSample, Action<OptionalCodec, Action> loadIfNeeded)
    {
        loadIfNeeded(OptionalCodec.FastAvifInput, () =>
        {
            Dav1dDecoder.Load();
            if (Dav1dDecoder.Version is not null) Confirm(OptionalCodec.FastAvifInput, CanDecode(Dav1dDecoder.Decode));
        });
        LoadDecoder(OptionalCodec.FastHeicInput, De265Decoder.Load, () => De265Decoder.Version, HeifSource.Open);
        LoadDecoder(OptionalCodec.FastWebp, LoadWebp, () => WebpLibrary.Version, WebpSource.Open);
        loadIfNeeded(OptionalCodec.FastAvifOutput, () =>
        {
            AomEncoder.Load();
            if (AomEncoder.Version is null) return;
            Confirm(OptionalCodec.FastAvifOutput, CanEncode() && CanDecode(AomDecoder.Decode));
        });
        loadIfNeeded(OptionalCodec.FastPng, () =>
        {
            DeflateLibrary.Load();
            if (DeflateLibrary.IsInstalled) Confirm(OptionalCodec.FastPng, CanRestore(CodecSamples.Heic));
        });

        bool CanDecode(Func<IEnumerable<ReadOnlyMemory<byte>>, long, TileConsumer, bool> decode)
        {
            var sample = getSample(ImageFormat.Avif);
            var header = HeaderProbe.Read(sample).Value!;
            var data = HeifImage.Read(sample, header)!.Tiles[0].Data;
            return decode([data], header.PixelsPerFrame, tile => (tile.Width, tile.Bits) == (header.Width, 8));
        }

        void LoadDecoder(
            OptionalCodec codec, Action load, Func<Version?> version, Func<byte[], ImageHeader, IPlanarSource?> open) =>
            loadIfNeeded(codec, () =>
            {
                load();
                if (version() is null) return;
                var sample = codec.Format == ImageFormat.Heic ? CodecSamples.Heic : getSample(codec.Format);
                using var planes = open(sample, HeaderProbe.Read(sample).Value!)
                    ?.Resize(new(new ScalePlan(Side, Side, Side, Side, Side, Side), (0, 0), Sampling: 2));
                Confirm(codec, planes is not null);
            });
    }

    /// <summary>Describes the working libraries for <see cref="KernelHello.Build"/>.</summary>
    public static string DescribeBuild() => Describe(OptionalCodec.FastAvifInput, Dav1dDecoder.Version)
        + Describe(OptionalCodec.FastHeicInput, De265Decoder.Version)
        + Describe(OptionalCodec.FastWebp, WebpLibrary.Version)
        + Describe(OptionalCodec.FastAvifOutput, AomEncoder.Version)
        + Describe(OptionalCodec.FastPng, version: null);

    private static string Describe(OptionalCodec codec, Version? version) =>
        OptionalCodecs.IsWorking(codec) ? $"; {codec.Library} {version}".TrimEnd() : "";

    private static void Confirm(OptionalCodec codec, bool works)
    {
        Check(works);
        OptionalCodecs.Confirm(codec);
    }

    private static void Check(bool works)
    {
        if (!works) throw new InvalidOperationException("The library failed to process a test image.");
    }

    // The encoder is tested first, because the test of the decoder enables both.
    private static void LoadWebp()
    {
        WebpLibrary.Load();
        if (WebpLibrary.Version is null) return;
        using var sample = NetVips.Image.Black(Side, Side, bands: 3);
        Check(LibwebpEncoder.Encode(sample, quality: 50, method: 0) is not null);
    }

    private static bool CanRestore(byte[] data)
    {
        using var packed = new MemoryStream();
        DeflateLibrary.Compress(data, level: 1, packed);
        var restored = new byte[data.Length];
        return DeflateLibrary.TryDecompress(packed.ToArray(), restored) && restored.SequenceEqual(data);
    }

    private static bool CanEncode()
    {
        using var planes = PlaneBuilder.FromPixels(new byte[Side * Side * 3], Side, Side, sampling: 2);
        return AomEncoder.Encode(planes, quality: 50, effort: 0, isGraphic: false) is not null;
    }
}
