using Millrace.Imaging.Formats;

namespace Millrace.Bench;

/// <summary>The dimensions of a result, used to check that all compared servers do the same work.</summary>
internal readonly record struct PixelSize(int Width, int Height)
{
    /// <summary>
    /// Tolerance in pixels. libvips derives the height from the shrunk image, whereas Millrace specifies it.
    /// </summary>
    private const int RoundingMax = 1;

    public static PixelSize From(byte[] encoded)
    {
        var header = HeaderProbe.Read(encoded).Header
            ?? throw new InvalidOperationException("The result is not a valid image.");
        return new PixelSize(header.Width, header.Height);
    }

    public void EnsureMatches(PixelSize other, string whose)
    {
        if (Math.Abs(Width - other.Width) > RoundingMax || Math.Abs(Height - other.Height) > RoundingMax)
            throw new InvalidOperationException($"{whose}: {this} instead of {other}");
    }
}
