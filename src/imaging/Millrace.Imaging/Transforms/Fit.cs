namespace Millrace.Imaging.Transforms;

/// <summary>
/// How an image is resized to the target width and height. Unless enlarge is set, neither dimension is scaled beyond
/// the source size.
/// </summary>
public enum Fit
{
    /// <summary>
    /// Scales the image to fit within the target size, preserving the aspect ratio. <c>scale-down</c> is this mode
    /// without enlarge.
    /// </summary>
    Inside,

    /// <summary>
    /// Scales the image to cover the target size, preserving the aspect ratio, and crops the excess according to
    /// gravity.
    /// </summary>
    Cover,

    /// <summary>
    /// Like <see cref="Inside"/>, then extends the canvas to the target size with the background color.
    /// </summary>
    Contain,

    /// <summary>Stretches the image to the target size, ignoring the aspect ratio.</summary>
    Fill,

    /// <summary>
    /// Like <see cref="Fill"/>, but the width or height can be omitted to keep that dimension of the source. If the
    /// target size exceeds the source and enlarge is not set, the target size is reduced proportionally. For example, a
    /// 120 × 80 image with a 160 × 160 target becomes 80 × 80.
    /// </summary>
    Stretch,

    /// <summary>
    /// Like <see cref="Cover"/>, but an image smaller than the target size is cropped to the target aspect ratio.
    /// </summary>
    CoverDown,

    /// <summary>
    /// Uses <see cref="Cover"/> if the image and the target size have the same orientation, and <see cref="Inside"/>
    /// otherwise.
    /// </summary>
    Auto,

    /// <summary>Like <see cref="Cover"/>, but the excess is not cropped.</summary>
    Outside,
}
