using Millrace.Kernel.Pixels;
using NetVips;
using static Millrace.Kernel.Decode.JxlLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>Handles CMYK images in JPEG XL, which store the black ink in an extra channel.</summary>
internal static unsafe class JxlBlackChannel
{
    private const int Black = 4;
    private const int Inks = 4;
    private const int ProfileSpaceAt = 16;

    /// <summary>Returns the index of the black channel, or null if the decoded pixels are not CMYK.</summary>
    /// <param name="profile">The ICC profile of the decoded pixels.</param>
    public static int? Find(nint decoder, int extraChannels, byte[]? profile)
    {
        if (profile is not { Length: > ProfileSpaceAt } || !profile.AsSpan(ProfileSpaceAt).StartsWith("CMYK"u8))
            return null;
        // The first field of JxlExtraChannelInfo is the channel's type.
        var information = stackalloc int[InfoFields];
        for (var i = 0; i < extraChannels; i++)
        {
            if (JxlDecoderGetExtraChannelInfo(decoder, (nuint)i, information) == Success && information[0] == Black)
                return i;
        }
        return null;
    }

    /// <summary>Combines the channels into an uncompressed TIFF.</summary>
    /// <param name="colors">Cyan, magenta, yellow and optionally alpha, with 8 bits each.</param>
    public static byte[] ToTiff(ReadOnlySpan<byte> colors, ReadOnlySpan<byte> black, int width, byte[] profile)
    {
        var channels = colors.Length / black.Length;
        var pixels = new byte[colors.Length + black.Length];
        for (var i = 0; i < black.Length; i++)
        {
            var source = colors.Slice(i * channels, channels);
            var target = pixels.AsSpan(i * (channels + 1), channels + 1);
            // JPEG XL stores inks inverted, with the maximum meaning no ink.
            for (var ink = 0; ink < Inks - 1; ink++) target[ink] = (byte)~source[ink];
            target[Inks - 1] = (byte)~black[i];
            source[(Inks - 1)..].CopyTo(target[Inks..]);
        }
        using var image = Image.NewFromMemory(
            pixels, width, black.Length / width, channels + 1, Enums.BandFormat.Uchar);
        using var typed = image.Copy(interpretation: Enums.Interpretation.Cmyk);
        using var profiled = Colors.WithProfile(typed, profile);
        return profiled.TiffsaveBuffer(compression: Enums.ForeignTiffCompression.None, keep: Enums.ForeignKeep.Icc);
    }
}
