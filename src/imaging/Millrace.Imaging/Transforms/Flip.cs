namespace Millrace.Imaging.Transforms;

/// <summary>The direction in which an image is mirrored.</summary>
public enum Flip
{
    None,

    /// <summary>Mirrors left to right.</summary>
    Horizontal,

    /// <summary>Mirrors top to bottom.</summary>
    Vertical,

    /// <summary>Mirrors in both directions, which equals a 180° rotation.</summary>
    Both,
}
