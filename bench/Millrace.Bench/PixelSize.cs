using Millrace.Imaging.Formats.Probing;

namespace Millrace.Bench;

/// <summary>The dimensions of a result.</summary>
internal readonly record struct PixelSize(int Width, int Height)
{
    public static PixelSize From(byte[] encoded)
    {
        var header = HeaderProbe.Read(encoded).Value
            ?? throw new InvalidOperationException("The result is not a valid image.");
        return new PixelSize(header.Width, header.Height);
    }
}
