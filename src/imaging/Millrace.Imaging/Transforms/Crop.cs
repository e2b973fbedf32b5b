namespace Millrace.Imaging.Transforms;

/// <summary>A length in pixels, or as a fraction of the image width or height.</summary>
/// <param name="Value">The length in pixels, or in ten-thousandths if <paramref name="IsShare"/> is true.</param>
/// <param name="IsShare">Whether the length is a percentage. For example, <c>12.5%</c> is stored as 1,250.</param>
public readonly record struct Extent(int Value, bool IsShare = false);

/// <summary>
/// The area of the source image to keep, after EXIF orientation is applied. The area is clipped to the image.
/// </summary>
/// <param name="X">The left offset. If both offsets are null, gravity positions the area.</param>
/// <param name="Y">The top offset.</param>
/// <param name="Width">The width, greater than 0.</param>
/// <param name="Height">The height, greater than 0.</param>
public sealed record Crop(Extent? X, Extent? Y, Extent Width, Extent Height);

/// <summary>The aspect ratio to which a crop area is adjusted.</summary>
/// <param name="Value">Width divided by height, from 0.01 to 100, with up to four decimal places.</param>
/// <param name="Grows">
/// Whether the area grows to reach the ratio, within the image bounds. Otherwise, the area shrinks.
/// </param>
public sealed record CropRatio(decimal Value, bool Grows = false);

/// <summary>
/// The horizontal and vertical scale factors applied after resizing, each from 0.01 to 100 with up to four decimal
/// places.
/// </summary>
public sealed record Zoom(decimal X, decimal Y);

/// <summary>The padding on each side, from 0 to 10,000 device pixels.</summary>
public readonly record struct Padding(int Top, int Right, int Bottom, int Left);

/// <summary>An sRGB color with 8 bits per channel. Alpha ranges from 0 (transparent) to 255 (opaque).</summary>
public readonly record struct Color(byte Red, byte Green, byte Blue, byte Alpha = 255);
