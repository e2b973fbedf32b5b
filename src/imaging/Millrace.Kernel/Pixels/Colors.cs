using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Colour spaces. Everything that leaves a kernel has 8 bits and is RGB or grey: in sRGB, or in the source's own
/// profile where the transform keeps that.
/// </summary>
internal static class Colors
{
    public const string SrgbProfile = "srgb";

    private const string ProfileField = "icc-profile-data";
    private const int ProfileSpaceAt = 16;

    /// <summary>
    /// Whether an ICC transform is needed: for CMYK always, as hardly a viewer shows it and no background can be laid
    /// under it; for a profile of these channels that is not sRGB unless it is kept.
    /// </summary>
    public static bool NeedTransform(Image image, Transform transform)
    {
        if (image.Interpretation == Enums.Interpretation.Cmyk) return true;

        // Without colours nothing is left that the profile could be true of.
        var keeps = transform is { Color: ColorPolicy.Keep, Grayscale: false };
        return !keeps && FitProfile(image) && !SrgbProfiles.Contain(Profile(image)!, image.Bands < 3);
    }

    /// <summary>
    /// 8-bit sRGB by the image's profile, or by that of usual offset print. Black stays black: the darkest that paper
    /// shows is brought to the darkest that a screen does.
    /// </summary>
    public static Image ToSrgb(Image image)
    {
        using var converted = image.IccTransform(
            SrgbProfile, intent: Enums.Intent.Relative, blackPointCompensation: true, embedded: true,
            inputProfile: image.Interpretation == Enums.Interpretation.Cmyk ? "cmyk" : null);
        return converted.Format == Enums.BandFormat.Uchar ? converted.Copy() : ToEightBits(converted);
    }

    /// <summary>8-bit sRGB or grey from whatever numbers libvips holds, without a profile.</summary>
    public static Image ToEightBits(Image image) => (image.Interpretation, image.Format) switch
    {
        (Enums.Interpretation.Srgb or Enums.Interpretation.Bw, Enums.BandFormat.Uchar) => image,
        // libvips would take them for bytes, and all that is not black for white.
        (Enums.Interpretation.Srgb or Enums.Interpretation.Bw, Enums.BandFormat.Uint) =>
            image.Cast(Enums.BandFormat.Uchar, shift: true),
        (Enums.Interpretation.Bw, Enums.BandFormat.Float or Enums.BandFormat.Double) => LightToSrgb(image),
        (Enums.Interpretation.Bw or Enums.Interpretation.Grey16, _) => image.Colourspace(Enums.Interpretation.Bw),
        _ => image.Colourspace(Enums.Interpretation.Srgb),
    };

    // Numbers with a point are light, 0 to 1, in grey as in colour.
    private static Image LightToSrgb(Image image)
    {
        using var light = image.ExtractBand(0);
        using var colors = image.HasAlpha() ? light.Bandjoin(light, image) : light.Bandjoin(light, light);
        using var typed = colors.Copy(interpretation: Enums.Interpretation.Scrgb);
        return typed.Colourspace(Enums.Interpretation.Srgb);
    }

    /// <summary>The image with that ICC profile.</summary>
    public static Image WithProfile(Image image, byte[] profile) =>
        image.Mutate(mutable => mutable.Set(GValue.BlobType, ProfileField, profile));

    /// <summary>
    /// Rounded: a plain cast cuts off, and would darken by one what was whole before premultiplication.
    /// </summary>
    public static Image ToBytes(Image image)
    {
        if (image.Format == Enums.BandFormat.Uchar) return image.Copy();
        using var rounded = image.Rint();
        return rounded.Cast(Enums.BandFormat.Uchar);
    }

    /// <summary>Whether the embedded profile speaks of the channels that the image has now.</summary>
    public static bool FitProfile(Image image)
    {
        var space = Profile(image).AsSpan() is { Length: > ProfileSpaceAt + 4 } profile
            ? profile[ProfileSpaceAt..]
            : [];
        return space.StartsWith(image.Bands < 3 ? "GRAY"u8 : "RGB "u8);
    }

    /// <summary>A colour as libvips wants it for an image of these bands.</summary>
    public static double[] Bands(Color color, int bands) => bands switch
    {
        1 => [color.Red],
        2 => [color.Red, color.Alpha],
        3 => [color.Red, color.Green, color.Blue],
        _ => [color.Red, color.Green, color.Blue, color.Alpha],
    };

    /// <summary>The image, in RGB where it is grey and the colour is not.</summary>
    public static Image Holding(Image image, Color color)
    {
        var isGrey = color.Red == color.Green && color.Green == color.Blue;
        return isGrey ? image : ToRgb(image);
    }

    /// <summary>Three or four bands, so that a colour or an overlay can be laid on a grey image.</summary>
    public static Image ToRgb(Image image)
    {
        if (image.Bands >= 3) return image;
        return FitProfile(image) ? ToSrgb(image) : image.Colourspace(Enums.Interpretation.Srgb);
    }

    public static Image WithAlpha(Image image) => image.HasAlpha() ? image : image.AddAlpha();

    private static byte[]? Profile(Image image) =>
        image.Contains(ProfileField) ? image.Get(ProfileField) as byte[] : null;
}
