namespace Millrace.Imaging.Transforms;

/// <summary>Specifies when PNG output uses a palette, which reduces the file to about a third of its size.</summary>
public enum PaletteUse
{
    /// <summary>Uses a palette if the image has at most 256 colors, so nothing is lost. This is the default.</summary>
    Auto,

    /// <summary>Always uses a palette. Colors that do not fit are replaced with the nearest palette color.</summary>
    Always,

    Never,

    /// <summary>Like <see cref="Auto"/>, but allows any number of colors if the source image had a palette.</summary>
    Source,
}
