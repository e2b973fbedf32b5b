using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Hdr;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Hdr;

/// <summary>The gain map of a source image.</summary>
/// <param name="File">The encoded gain map, which is stored in the same orientation as the image.</param>
/// <param name="Curve">The table that converts the samples to <paramref name="Coding"/>, or null.</param>
internal sealed record GainMapFile(byte[] File, GainCoding Coding, byte[]? Curve = null);

/// <summary>Extracts the gain map from an Ultra HDR JPEG, or from an iPhone's JPEG or HEIC.</summary>
internal static class GainMapReader
{
    /// <summary>Returns null if the image has no gain map of a supported kind.</summary>
    public static GainMapFile? Read(byte[] bytes, ImageHeader header)
    {
        if (header.Format == ImageFormat.Heic)
            return FromApple(bytes, HeicDecoder.DecodeAuxiliary(bytes, header, HdrProbe.AppleType));
        if (header.Format != ImageFormat.Jpeg) return null;
        if (GainMapMetadata.Find(bytes) is var (offset, coding)) return new(bytes[offset..], coding);
        var apple = HdrProbe.FindAppleGainMap(bytes);
        return FromApple(bytes, apple.IsEmpty ? null : apple.ToArray());
    }

    // Apple encodes the share of the largest gain with the Rec. 709 curve, whereas the standard is logarithmic.
    private static GainMapFile? FromApple(byte[] bytes, byte[]? map)
    {
        if (map is null || HdrProbe.ReadAppleStops(bytes) is not (> 0 and var stops)) return null;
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
