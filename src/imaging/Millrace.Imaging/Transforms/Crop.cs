namespace Millrace.Imaging.Transforms;

/// <summary>A length in pixels, or as a share of a side.</summary>
/// <param name="Value">Pixels; or ten thousandths of the side when <paramref name="IsShare"/>.</param>
/// <param name="IsShare">Written with a percent sign: <c>12.5%</c> is 1,250 ten thousandths.</param>
public readonly record struct Extent(int Value, bool IsShare = false);

/// <summary>The part of the upright source to keep.</summary>
/// <param name="X">From the left; null together with <paramref name="Y"/>: placed by gravity.</param>
/// <param name="Y">From the top.</param>
/// <param name="Width">More than 0; what reaches past the image is cut off.</param>
/// <param name="Height">More than 0; what reaches past the image is cut off.</param>
public sealed record Crop(Extent? X, Extent? Y, Extent Width, Extent Height);

/// <summary>The ratio that a crop is given.</summary>
/// <param name="Value">Width divided by height, 0.01 to 100, four decimals.</param>
/// <param name="Grows">Whether the crop grows to it as far as the image allows; else it shrinks to it.</param>
public sealed record CropRatio(decimal Value, bool Grows = false);

/// <summary>Factors of width and height after fitting.</summary>
/// <param name="X">0.01 to 100, four decimals.</param>
/// <param name="Y">0.01 to 100, four decimals.</param>
public sealed record Zoom(decimal X, decimal Y);

/// <summary>A border in device pixels, each side 0 to 10,000.</summary>
/// <param name="Top">Above.</param>
/// <param name="Right">To the right.</param>
/// <param name="Bottom">Below.</param>
/// <param name="Left">To the left.</param>
public readonly record struct Padding(int Top, int Right, int Bottom, int Left);

/// <summary>A colour with alpha, 8 bits a channel, sRGB.</summary>
/// <param name="Red">0 to 255.</param>
/// <param name="Green">0 to 255.</param>
/// <param name="Blue">0 to 255.</param>
/// <param name="Alpha">0 (transparent) to 255 (opaque).</param>
public readonly record struct Color(byte Red, byte Green, byte Blue, byte Alpha = 255);
