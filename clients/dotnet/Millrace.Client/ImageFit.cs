namespace Millrace.Client;

/// <summary>How an image is fitted to a width and a height.</summary>
public enum ImageFit
{
    /// <summary>Scales the whole image to fit inside the box.</summary>
    Inside,

    /// <summary>Scales the image to cover the box, and crops the excess.</summary>
    Cover,

    /// <summary>Stretches the image to the box.</summary>
    Stretch,
}
