namespace Millrace.Imaging.Formats;

/// <summary>How an image stores high dynamic range. The numeric values are stored in cache entries.</summary>
public enum HdrKind
{
    None,

    /// <summary>An ordinary image, and a second one that says how much brighter each pixel can be shown.</summary>
    GainMap,

    /// <summary>The PQ or HLG transfer curve.</summary>
    Curve,
}
