namespace Millrace.Webp;

/// <summary>
/// The intra prediction modes, in the order of the mode tree. Whole macroblocks and chroma use only the first four.
/// </summary>
internal enum Mode : byte
{
    Dc,
    TrueMotion,
    Vertical,
    Horizontal,
    RightDown,
    VerticalRight,
    LeftDown,
    VerticalLeft,
    HorizontalDown,
    HorizontalUp,
}
