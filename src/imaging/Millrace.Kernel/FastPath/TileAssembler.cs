using Millrace.Imaging.Formats.Heif;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.FastPath;

/// <summary>Joins the tiles of an image into rows for a resizer. At most one row of tiles is in memory.</summary>
internal sealed class TileAssembler(HeifImage image, DecodedTile first, SampleResizer resizer) : IDisposable
{
    // Tiles may have four times the pixels of the image, and this many more for a small image.
    private const int OverhangPixelsMax = 512 * 512;

    private readonly Plane[] _bands = image.Columns == 1 ? [] :
        [.. Enumerable.Range(0, CountComponents(first)).Select(component => new Plane(
            Divide(image.Columns * first.Width, first.GetSampling(component).Across),
            Divide(first.Height, first.GetSampling(component).Down)))];

    private int _added;

    /// <summary>Returns whether tiles of this size cover the image, with no unused row or column of tiles.</summary>
    public static bool Fits(HeifImage image, DecodedTile tile) =>
        Math.Min(tile.Width, tile.Height) > 0
        && (long)tile.Width * tile.Height * image.Tiles.Count <= (4L * image.Width * image.Height) + OverhangPixelsMax
        && Divide(image.Width, tile.Width) == image.Columns
        && Divide(image.Height, tile.Height) * image.Columns == image.Tiles.Count
        // Subsampled chroma must not straddle two tiles.
        && (image.Tiles.Count == 1 || (tile.Width | tile.Height) % 2 == 0);

    /// <summary>Adds the next tile in row-major order. Returns false if it does not match the first one.</summary>
    public bool Add(DecodedTile tile)
    {
        if ((tile.Width, tile.Height, tile.ChromaFormat) != (first.Width, first.Height, first.ChromaFormat))
            return false;
        var (row, column) = Math.DivRem(_added++, image.Columns);
        for (var component = 0; component < CountComponents(tile); component++)
        {
            var (across, down) = tile.GetSampling(component);
            var rows = Divide(Math.Min(tile.Height, image.Height - (row * tile.Height)), down);
            for (var y = 0; y < rows; y++)
            {
                var samples = Join(tile.GetRow(component, y), component, y, column);
                if (column == image.Columns - 1) resizer.AddSamples(component, samples[..Divide(image.Width, across)]);
            }
        }
        return true;
    }

    public void Dispose()
    {
        resizer.Dispose();
        foreach (var band in _bands) band.Dispose();
    }

    /// <summary>Returns the result after the last tile. The caller must dispose it.</summary>
    public PlanarImage Finish() => resizer.Finish();

    private static int CountComponents(DecodedTile tile) => tile.ChromaFormat == 0 ? 1 : 3;

    private static int Divide(int length, int part) => (length + part - 1) / part;

    private ReadOnlySpan<byte> Join(ReadOnlySpan<byte> samples, int component, int y, int column)
    {
        if (_bands.Length == 0) return samples;
        var joined = _bands[component].Row(y);
        samples.CopyTo(joined[(column * samples.Length)..]);
        return joined;
    }
}
