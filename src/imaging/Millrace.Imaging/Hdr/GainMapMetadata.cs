using System.Globalization;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Info;

namespace Millrace.Imaging.Hdr;

/// <summary>Finds the image in a JPEG file that ISO 21496-1 or Adobe's XMP describes as a gain map.</summary>
public static class GainMapMetadata
{
    private const int ImagesCap = 64;
    private const int ValueMax = 100;
    private const double DefaultOffset = 1.0 / 64;

    // Flags of ISO 21496-1. The last two are from its drafts, which libultrahdr follows.
    private const byte ThreeChannels = 0x80;
    private const byte CommonDenominator = 8;
    private const byte BaseIsHdr = 4;

    /// <summary>Returns null unless a gain map converts an ordinary base image to HDR. Never throws.</summary>
    public static (int Offset, GainCoding Coding)? Find(ReadOnlySpan<byte> jpeg)
    {
        // Programs that edit metadata often leave the offsets in the file's index outdated.
        for (var (count, at) = (0, 0); count < ImagesCap; count++)
        {
            if (new ByteReader(jpeg).From(at + 1).IndexOf<byte>([0xFF, 0xD8, 0xFF]) is not (>= 0 and var gap)) break;
            at += gap + 1;
            var coding = ReadIso(FindSegment(jpeg[at..], JpegSegments.App2, JpegSegments.GainMapName))
                ?? ReadXmp(FindSegment(jpeg[at..], JpegSegments.App1, JpegSegments.XmpName));
            if (coding is not null) return IsUsable(coding) ? (at, coding) : null;
        }
        return null;
    }

    private static byte[] FindSegment(ReadOnlySpan<byte> image, byte code, ReadOnlySpan<byte> name) =>
        new ByteReader(JpegSegments.Find(image, code, name)).From(name.Length).ToArray();

    // A value that is missing or malformed is NaN, which fails every comparison.
    private static bool IsUsable(GainCoding coding) =>
        coding is { BaseStops: >= 0, FullStops: <= ValueMax } && coding.BaseStops <= coding.FullStops
        && coding.Channels.All(channel =>
            channel is { MinStops: >= -ValueMax, MaxStops: <= ValueMax, Gamma: > 0 and <= ValueMax }
            && channel.MinStops <= channel.MaxStops
            && Math.Abs(channel.BaseOffset) + Math.Abs(channel.HdrOffset) <= ValueMax);

    // Two version numbers and the flags are followed by fractions.
    private static GainCoding? ReadIso(byte[] body)
    {
        if (body is not [0, 0, _, _, var flags, ..] || (flags & BaseIsHdr) != 0) return null;
        int[] starts = (flags & ThreeChannels) != 0 ? [2, 7, 12] : [2, 2, 2];
        var channels = starts.Select(at => new GainChannel(
            Get(at), Get(at + 1), Get(at + 2, isSigned: false), Get(at + 3), Get(at + 4)));
        return new([.. channels], Get(0, isSigned: false), Get(1, isSigned: false));

        double Get(int index, bool isSigned = true)
        {
            var (above, below) = (flags & CommonDenominator) != 0 ? (index + 1, 0) : (2 * index, (2 * index) + 1);
            var numbers = new ByteReader(body.AsSpan(5));
            return numbers.TryUInt32(4 * above, out var numerator) && numbers.TryUInt32(4 * below, out var denominator)
                ? (isSigned ? (int)numerator : (double)numerator) / denominator
                : double.NaN;
        }
    }

    private static GainCoding? ReadXmp(byte[] xml)
    {
        if (xml.AsSpan().IndexOf("GainMapMax"u8) < 0) return null;
        var fields = XmpFields.Read(xml).Values.OfType<Dictionary<string, object>>()
            .FirstOrDefault(each => each.ContainsKey("GainMapMax"));
        if (fields is null || fields.GetValueOrDefault("BaseRenditionIsHDR") is "True" or "true") return null;
        var channels = Enumerable.Range(0, 3).Select(channel => new GainChannel(
            Get("GainMapMin", 0, channel), Get("GainMapMax", double.NaN, channel), Get("Gamma", 1, channel),
            Get("OffsetSDR", DefaultOffset, channel), Get("OffsetHDR", DefaultOffset, channel)));
        return new([.. channels], Get("HDRCapacityMin", 0), Get("HDRCapacityMax", double.NaN));

        double Get(string name, double absent, int channel = 0) => fields.GetValueOrDefault(name) switch
        {
            null => absent,
            List<object> { Count: 1 or 3 } list => ToNumber(list[channel % list.Count]),
            var value => ToNumber(value),
        };
    }

    private static double ToNumber(object value) =>
        double.TryParse(value as string, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : double.NaN;
}
