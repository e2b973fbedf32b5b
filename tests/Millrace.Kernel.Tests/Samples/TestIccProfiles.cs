using System.Buffers.Binary;
using System.Text;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Builds synthetic version 2 ICC profiles.</summary>
internal static class TestIccProfiles
{
    private const int HeaderBytes = 128;
    private const int CurvePoints = 4096;

    // The D50-adapted XYZ primaries from Apple's Display P3 profile and the ICC's sRGB profile.
    private static readonly double[][] DisplayP3 =
        [[0.51512, 0.2412, -0.00105], [0.29198, 0.69225, 0.04189], [0.1571, 0.06657, 0.78407]];

    private static readonly double[][] Srgb =
        [[0.43607, 0.22249, 0.01392], [0.38515, 0.71687, 0.09708], [0.14307, 0.06061, 0.7141]];

    /// <summary>A grayscale profile with a linear curve.</summary>
    public static byte[] LinearGray() => Join("GRAY", [.. Common("grey"), ("kTRC", Linear())]);

    /// <summary>A profile with sRGB primaries and a linear curve, named as in GIMP.</summary>
    public static byte[] LinearSrgb() => Rgb("GIMP built-in linear sRGB", Srgb, Linear());

    /// <summary>A profile with Display P3 primaries and the sRGB curve, named as in Android.</summary>
    public static byte[] P3NamedSrgb() => Rgb("Display P3 Gamut with sRGB Transfer", DisplayP3, SrgbCurve());

    /// <summary>An sRGB profile whose name does not mention sRGB.</summary>
    public static byte[] SrgbUnnamed() => Rgb("c2", Srgb, SrgbCurve());

    /// <summary>An sRGB profile whose cicp tag declares another encoding.</summary>
    public static byte[] WithCodePoints(byte primaries, byte transfer) =>
        Rgb("HDR", Srgb, SrgbCurve(), ("cicp", [.. "cicp"u8, 0, 0, 0, 0, primaries, transfer, 0, 1]));

    private static byte[] Rgb(string name, double[][] colors, byte[] curve, params (string, byte[])[] more) =>
        Join("RGB ",
    [
        .. Common(name), ("rXYZ", Xyz(colors[0])), ("gXYZ", Xyz(colors[1])), ("bXYZ", Xyz(colors[2])),
        ("rTRC", curve), ("gTRC", curve), ("bTRC", curve), .. more,
    ]);

    private static (string Name, byte[] Body)[] Common(string name)
    {
        byte[] text = [.. "desc"u8, 0, 0, 0, 0, 0, 0, 0, (byte)(name.Length + 1), .. Encoding.ASCII.GetBytes(name), 0];
        byte[] copyright = [.. "text"u8, 0, 0, 0, 0, .. "none\0"u8, 0, 0, 0];
        return [("desc", [.. text, .. new byte[78]]), ("cprt", copyright), ("wtpt", Xyz([0.9642, 1, 0.8249]))];
    }

    private static byte[] Linear() => [.. "curv"u8, 0, 0, 0, 0, 0, 0, 0, 0];

    private static byte[] SrgbCurve()
    {
        byte[] curve = [.. "curv"u8, 0, 0, 0, 0, 0, 0, CurvePoints >> 8, 0, .. new byte[2 * CurvePoints]];
        for (var i = 0; i < CurvePoints; i++)
        {
            var light = SrgbMath.ToLinear(i / (CurvePoints - 1.0));
            BinaryPrimitives.WriteUInt16BigEndian(curve.AsSpan(12 + (2 * i)), (ushort)Math.Round(light * 65_535));
        }
        return curve;
    }

    private static byte[] Xyz(double[] light)
    {
        byte[] body = [.. "XYZ "u8, .. new byte[16]];
        for (var i = 0; i < 3; i++)
            BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(8 + (4 * i)), (int)Math.Round(light[i] * 65_536));
        return body;
    }

    private static byte[] Join(string space, (string Name, byte[] Body)[] parts)
    {
        // Each tag is aligned to four bytes.
        var tags = parts.Select(part => (part.Name, Body: (byte[])[.. part.Body, .. new byte[-part.Body.Length & 3]]))
            .ToArray();
        var at = HeaderBytes + 4 + (tags.Length * 12);
        var profile = new byte[at + tags.Sum(tag => tag.Body.Length)];
        WriteHeader(profile, space);
        BinaryPrimitives.WriteInt32BigEndian(profile.AsSpan(HeaderBytes), tags.Length);
        for (var i = 0; i < tags.Length; i++)
        {
            var entry = profile.AsSpan(HeaderBytes + 4 + (i * 12));
            Encoding.ASCII.GetBytes(tags[i].Name, entry);
            BinaryPrimitives.WriteInt32BigEndian(entry[4..], at);
            BinaryPrimitives.WriteInt32BigEndian(entry[8..], tags[i].Body.Length);
            tags[i].Body.CopyTo(profile, at);
            at += tags[i].Body.Length;
        }
        return profile;
    }

    private static void WriteHeader(byte[] profile, string space)
    {
        BinaryPrimitives.WriteInt32BigEndian(profile, profile.Length);
        profile[8] = 2;
        Encoding.ASCII.GetBytes($"mntr{space}XYZ ", profile.AsSpan(12));
        "acsp"u8.CopyTo(profile.AsSpan(36));
        byte[] daylight = [0, 0, 0xF6, 0xD6, 0, 1, 0, 0, 0, 0, 0xD3, 0x2D];
        daylight.CopyTo(profile, 68);
    }
}
