namespace Millrace.Imaging.Transforms;

/// <summary>Specifies how color profiles are handled.</summary>
public enum ColorPolicy
{
    /// <summary>Converts the image to sRGB and removes the profile.</summary>
    Srgb,

    /// <summary>
    /// Keeps RGB and grayscale images in their color space, at 8 bits, with the source ICC profile. CMYK images, and
    /// color images that are converted to grayscale, are still converted to sRGB.
    /// </summary>
    Keep,
}
