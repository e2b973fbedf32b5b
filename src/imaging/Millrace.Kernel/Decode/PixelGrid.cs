using Millrace.Imaging.Formats.Heif;

namespace Millrace.Kernel.Decode;

/// <summary>A view of interleaved pixels that can be cropped, rotated and mirrored without copying them.</summary>
/// <param name="Origin">The offset in bytes of the top-left pixel.</param>
/// <param name="Across">The distance in bytes to the next pixel in a row.</param>
/// <param name="Down">The distance in bytes to the next pixel in a column.</param>
internal readonly record struct PixelGrid(int Width, int Height, int Origin, int Across, int Down)
{
    /// <exception cref="InvalidDataException">The crop lies outside the pixels.</exception>
    public PixelGrid Apply(HeifGeometry geometry)
    {
        var grid = geometry.Crop is var (x, y, width, height) ? Crop(x, y, width, height) : this;
        for (var i = 0; i < geometry.QuarterTurns; i++) grid = grid.FlipHorizontally().Transpose();
        return geometry.Mirror switch
        {
            0 => grid.Transpose().FlipHorizontally().Transpose(),
            1 => grid.FlipHorizontally(),
            _ => grid,
        };
    }

    public void CopyRow(ReadOnlySpan<byte> pixels, int y, Span<byte> row)
    {
        var (at, size) = (Origin + (y * Down), row.Length / Width);
        if (Across == size)
        {
            pixels.Slice(at, row.Length).CopyTo(row);
            return;
        }
        for (var x = 0; x < Width; x++) pixels.Slice(at + (x * Across), size).CopyTo(row[(x * size)..]);
    }

    private PixelGrid Crop(int x, int y, int width, int height) => x + width <= Width && y + height <= Height
        ? new(width, height, Origin + (x * Across) + (y * Down), Across, Down)
        : throw new InvalidDataException("The crop lies outside the image.");

    private PixelGrid FlipHorizontally() => this with { Origin = Origin + ((Width - 1) * Across), Across = -Across };

    private PixelGrid Transpose() => new(Height, Width, Origin, Down, Across);
}
