using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Hdr;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Hdr;

/// <summary>The gain map of a source image.</summary>
internal sealed class GainMapFile(SourceFile file, GainCoding coding, byte[]? curve = null) : IDisposable
{
    /// <summary>The gain map, which is stored in the same orientation as the image.</summary>
    public SourceFile File => file;

    public GainCoding Coding => coding;

    /// <summary>The table that converts the samples to <see cref="Coding"/>, or null.</summary>
    public byte[]? Curve => curve;

    public void Dispose() => file.Dispose();
}

/// <summary>Extracts the gain map from an Ultra HDR JPEG, or from an iPhone's JPEG or HEIC.</summary>
internal static class GainMapReader
{
    /// <summary>Returns null if the image has no gain map of a supported kind.</summary>
    public static GainMapFile? Read(byte[] bytes, ImageHeader header)
    {
        if (header.Format == ImageFormat.Heic)
            return FromApple(bytes, () => HeicDecoder.DecodeAuxiliary(bytes, header, HdrProbe.AppleType));
        if (header.Format != ImageFormat.Jpeg) return null;
        if (GainMapMetadata.Find(bytes) is var (offset, coding))
            return OpenEmbedded(bytes.AsSpan(offset)) is { } map ? new(map, coding) : null;
        return FromApple(bytes, () => OpenEmbedded(HdrProbe.FindAppleGainMap(bytes)));
    }

    private static SourceFile? OpenEmbedded(ReadOnlySpan<byte> file) =>
        HeaderProbe.Read(file).Value is { Format: ImageFormat.Jpeg or ImageFormat.Png } header
            ? new(file.ToArray(), header)
            : null;

    // Apple encodes the share of the largest gain with the Rec. 709 curve, whereas the standard is logarithmic.
    private static GainMapFile? FromApple(byte[] bytes, Func<SourceFile?> open)
    {
        if (HdrProbe.ReadAppleStops(bytes) is not (> 0 and var stops) || open() is not { } map) return null;
        var curve = new byte[byte.MaxValue + 1];
        for (var sample = 0; sample < curve.Length; sample++)
        {
            var encoded = sample / 255.0;
            var share = encoded < 0.081 ? encoded / 4.5 : Math.Pow((encoded + 0.099) / 1.099, 1 / 0.45);
            curve[sample] = (byte)Math.Round(255 * Math.Log2(1 + ((Math.Pow(2, stops) - 1) * share)) / stops);
        }
        var channel = new GainChannel(MinStops: 0, stops, Gamma: 1, BaseOffset: 0, HdrOffset: 0);
        return new(map, new([channel, channel, channel], BaseStops: 0, stops), curve);
    }
}
