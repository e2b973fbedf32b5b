namespace Millrace.Imaging.Transforms;

/// <summary>Specifies when PNG output uses a palette, which reduces the file to about a third of its size.</summary>
public enum PaletteUse
{
    /// <summary>
    /// Uses a palette if all colors fit, or if nearly all fit and the source has a palette. This is the default.
    /// </summary>
    Auto,

    /// <summary>Always uses a palette. Colors that do not fit are replaced with the nearest palette color.</summary>
    Always,

    Never,
}
