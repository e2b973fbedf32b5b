namespace Millrace.Imaging.Transforms;

/// <summary>When a PNG has a palette, which makes it a third as large.</summary>
public enum PaletteUse
{
    /// <summary>Where its colours fit into one, or nearly do and the source had one. The default.</summary>
    Auto,

    /// <summary>Always: other colours are replaced by the nearest.</summary>
    Always,

    Never,
}
