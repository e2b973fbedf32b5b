using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Color space conversions. Output is normally 8-bit RGB or grayscale, either in sRGB or, if the transform requests it,
/// in the source image's own profile.
/// </summary>
internal static class Colors
{
    public const string SrgbProfile = "srgb";

    private const string ProfileField = "icc-profile-data";
    private const int ProfileSpaceAt = 16;

    /// <summary>
    /// Returns whether an ICC transform is needed. CMYK is always converted because few viewers support it and a
    /// background cannot be composited under it. Other images are converted if they have a matching non-sRGB profile
    /// that the transform does not preserve.
    /// </summary>
    public static bool NeedsIccTransform(Image image, Transform transform) =>
        image.Interpretation == Enums.Interpretation.Cmyk || (!KeepsColors(transform) && HasOtherProfile(image));

    /// <summary>Returns whether the source's profile stays. It no longer applies after conversion to gray.</summary>
    public static bool KeepsColors(Transform transform) => transform is { Color: ColorPolicy.Keep, Grayscale: false };

    /// <summary>
    /// Converts to 8-bit sRGB using the embedded profile, or a default offset printing profile for CMYK. Black point
    /// compensation maps the darkest printable color to screen black.
    /// </summary>
    public static Image ToSrgb(Image image)
    {
        if (GetHdrCoding(image) is { } coding) return ToneMapping.Apply(image, coding, Enums.Interpretation.Srgb);
        if (image is { Interpretation: Enums.Interpretation.Cmyk, Bands: 4, Format: Enums.BandFormat.Uchar }
            && (long)image.Width * image.Height <= Route.PixelsMax)
        {
            return InkTable.Convert(image);
        }
        using var converted = ApplyProfile(image, depth: null);
        return converted.Format == Enums.BandFormat.Uchar ? converted.Copy() : ToEightBits(converted);
    }

    /// <summary>Converts to 16-bit sRGB with libvips, so that the conversion can be measured.</summary>
    public static Image ToDeepSrgb(Image image) => ApplyProfile(image, depth: 16);

    private static Image ApplyProfile(Image image, int? depth) => image.IccTransform(
        SrgbProfile, intent: Enums.Intent.Relative, blackPointCompensation: true, embedded: true,
        inputProfile: image.Interpretation == Enums.Interpretation.Cmyk ? "cmyk" : null, depth: depth);

    /// <summary>Converts planes to sRGB. A profile that is empty or does not match their channels is ignored.</summary>
    public static void ToSrgb(WorkingImage picture, ReadOnlyMemory<byte> profile)
    {
        var planes = picture.Planes!;
        var analysis = Matches(profile.Span, planes.IsGray) ? ProfileAnalysis.Get(profile.Span, planes.IsGray) : null;
        picture.HasSourceColors = analysis is not { IsSrgb: false };
        if (analysis is not { IsSrgb: false }) return;
        if (analysis.Matrix is { } matrix)
        {
            planes.ChangePixels(matrix.Apply);
            return;
        }
        picture.Apply(image => WithProfile(image, analysis.Profile));
        picture.Apply(ToSrgb);
    }

    /// <summary>Converts any libvips sample format to 8-bit sRGB or grayscale without using an ICC profile.</summary>
    public static Image ToEightBits(Image image) => (image.Interpretation, image.Format) switch
    {
        (Enums.Interpretation.Srgb or Enums.Interpretation.Bw, Enums.BandFormat.Uchar) => image,
        (Enums.Interpretation.Bw, Enums.BandFormat.Float or Enums.BandFormat.Double) => LinearGrayToSrgb(image),
        (Enums.Interpretation.Bw or Enums.Interpretation.Grey16, _) => image.Colourspace(Enums.Interpretation.Bw),
        _ => image.Colourspace(Enums.Interpretation.Srgb),
    };

    // Floating-point samples are linear light from 0 to 1, in both grayscale and color images.
    private static Image LinearGrayToSrgb(Image image)
    {
        using var light = image.ExtractBand(0);
        using var colors = image.HasAlpha() ? light.Bandjoin(light, image) : light.Bandjoin(light, light);
        using var typed = colors.Copy(interpretation: Enums.Interpretation.Scrgb);
        return typed.Colourspace(Enums.Interpretation.Srgb);
    }

    /// <summary>Returns a copy of the image with the given ICC profile attached.</summary>
    public static Image WithProfile(Image image, byte[] profile) =>
        image.Mutate(mutable => mutable.Set(GValue.BlobType, ProfileField, profile));

    public static Image WithoutProfile(Image image) => image.Mutate(mutable => mutable.Remove(ProfileField));

    /// <summary>Returns the encoding of an RGB image whose profile declares PQ or HLG, or null.</summary>
    public static ColorDescription? GetHdrCoding(Image image) =>
        image is { Interpretation: Enums.Interpretation.Srgb or Enums.Interpretation.Rgb16, Bands: 3 or 4 }
        and { Format: Enums.BandFormat.Uchar or Enums.BandFormat.Ushort }
            ? ColorDescription.FromHdrProfile(GetProfile(image))
            : null;

    /// <summary>
    /// Converts to bytes with rounding. A plain cast truncates, which can darken a value by one after
    /// premultiplication.
    /// </summary>
    public static Image ToBytes(Image image)
    {
        if (image.Format == Enums.BandFormat.Uchar) return image.Copy();
        using var rounded = image.Rint();
        return rounded.Cast(Enums.BandFormat.Uchar);
    }

    /// <summary>Returns whether the color space of the embedded profile matches the image's current bands.</summary>
    public static bool HasMatchingProfile(Image image) => Matches(GetProfile(image), image.Bands < 3);

    /// <summary>Returns whether the image has a matching profile that differs from sRGB.</summary>
    public static bool HasOtherProfile(Image image) =>
        HasMatchingProfile(image) && !ProfileAnalysis.Get(GetProfile(image), image.Bands < 3).IsSrgb;

    /// <summary>Converts a color to the libvips value array for an image with the given number of bands.</summary>
    public static double[] ToBandValues(Color color, int bands) => bands switch
    {
        1 => [color.Red],
        2 => [color.Red, color.Alpha],
        3 => [color.Red, color.Green, color.Blue],
        _ => [color.Red, color.Green, color.Blue, color.Alpha],
    };

    /// <summary>Converts a grayscale image to RGB if that is needed to represent the given color.</summary>
    public static Image PromoteForColor(Image image, Color color)
    {
        var isGrey = color.Red == color.Green && color.Green == color.Blue;
        return isGrey ? image : ToRgb(image);
    }

    /// <summary>Converts a grayscale image to RGB so that a color or an overlay can be composited onto it.</summary>
    public static Image ToRgb(Image image)
    {
        if (image.Bands >= 3) return image;
        return HasMatchingProfile(image) ? ToSrgb(image) : image.Colourspace(Enums.Interpretation.Srgb);
    }

    public static Image WithAlpha(Image image) => image.HasAlpha() ? image : image.AddAlpha();

    public static byte[]? GetProfile(Image image) =>
        image.Contains(ProfileField) ? image.Get(ProfileField) as byte[] : null;

    private static bool Matches(ReadOnlySpan<byte> profile, bool isGray) =>
        profile.Length > ProfileSpaceAt + 4 && profile[ProfileSpaceAt..].StartsWith(isGray ? "GRAY"u8 : "RGB "u8);
}
