namespace Millrace.Imaging.Transforms;

/// <summary>
/// A rectangle in pixels, positioned from the top left of its container. The width and height are at least 1.
/// </summary>
public readonly record struct PixelRectangle(int X, int Y, int Width, int Height);
