using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Converts the colors and watermarks of a request from sRGB to the profile that an image keeps. If the profile cannot
/// represent them, the image is converted to sRGB instead.
/// </summary>
internal static class KeptProfile
{
    /// <summary>Returns the transform with the colors that it paints in the color space of the image.</summary>
    public static Transform Convert(WorkingImage picture, Transform transform)
    {
        // Tone adjustments convert a gray image to sRGB.
        if (transform.Tones is { } tones && ColorAdjustments.NeedsRgb(tones)) picture.Apply(Colors.ToRgb);
        var converted = MapColors(picture, transform, color => Convert(picture, color));
        // A later color may have moved the image to sRGB, which invalidates the earlier ones.
        return converted != transform && Colors.HasOtherProfile(picture.Header) ? converted : transform;
    }

    /// <summary>Returns a color in the color space of the image.</summary>
    public static Color Convert(WorkingImage picture, Color color)
    {
        if (color.Alpha == 0 || !Colors.HasOtherProfile(picture.Header)) return color;
        picture.Apply(image => Colors.PromoteForColor(image, color));
        using var pixel = new WorkingImage(
            Image.NewFromMemoryCopy<byte>([color.Red, color.Green, color.Blue], 1, 1, 3, Enums.BandFormat.Uchar), 1);
        pixel.Apply(image => image.Copy(interpretation: Enums.Interpretation.Srgb));
        Convert(picture, pixel);
        var samples = pixel.Image.WriteToMemory<byte>();
        return new(samples[0], samples[samples.Length / 2], samples[^1], color.Alpha);
    }

    /// <summary>Converts an overlay in memory to the color space of the image.</summary>
    public static void Convert(WorkingImage picture, WorkingImage overlay)
    {
        var header = picture.Header;
        if (!Colors.HasOtherProfile(header)) return;
        // The curves of an HDR profile are only a fallback for its code points.
        if (Colors.GetHdrCoding(header) is not null || !TryExport(overlay, Colors.GetProfile(header)!))
            picture.Apply(Colors.ToSrgb);
    }

    private static bool TryExport(WorkingImage overlay, byte[] profile)
    {
        using var absolute = overlay.Image.IccImport(inputProfile: Colors.SrgbProfile, intent: Enums.Intent.Relative);
        using var tagged = Colors.WithProfile(absolute, profile);
        DecoderWarnings.Save();
        try
        {
            overlay.Apply(_ => tagged.IccExport(intent: Enums.Intent.Relative, blackPointCompensation: true));
        }
        catch (VipsException)
        {
            // The profile of a camera or scanner may define only the conversion from its color space.
            return false;
        }
        overlay.Materialize();
        return true;
    }

    private static Transform MapColors(WorkingImage picture, Transform t, Func<Color, Color> map)
    {
        if (t.Tones is { } tones) t = t with { Tones = MapColors(tones, map) };
        return !Backdrop.IsVisible(picture, t) ? t : t with
        {
            Background = t.Background is { } background ? map(background) : null,
            Fill = t.Fill is { } fill ? fill with { Color = map(fill.Color) } : null,
            Corners = t.Corners is { Color: { } outside } ? t.Corners with { Color = map(outside) } : t.Corners,
        };
    }

    private static Tones MapColors(Tones tones, Func<Color, Color> map) => tones with
    {
        Monochrome = tones.Monochrome is { } one ? one with { Color = map(one.Color) } : null,
        Duotone = tones.Duotone is { } two ? two with { Dark = map(two.Dark), Light = map(two.Light) } : null,
        Colorize = tones.Colorize is { } tint ? tint with { Color = map(tint.Color) } : null,
        Gradient = tones.Gradient is { } gradient ? gradient with { Color = map(gradient.Color) } : null,
    };
}
