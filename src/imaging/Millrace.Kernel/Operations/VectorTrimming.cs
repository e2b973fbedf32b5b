using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Finds the border of a vector image to within about one output pixel. The output resolution depends on how much is
/// trimmed, so the search is repeated on the remaining area as long as the resolution increases.
/// </summary>
internal static class VectorTrimming
{
    private const int PassesMax = 3;

    // Another pass is made only if it increases the resolution by this factor.
    private const double GainMin = 1.1;

    // The pixels around the content that the next pass includes, so that its top-left pixel has the border color.
    private const int BorderPixels = 2;

    // For a small output, the search uses the declared size up to this many pixels, because thin lines fade below the
    // threshold at a low resolution.
    private const double DeclaredPixelsMax = 4_000_000;

    private const double PixelsMax = 25_000_000;
    private const double SideMax = 30_000;

    /// <returns>The area to keep, which is the whole image if it has no border or no content.</returns>
    public static VectorArea Find(VectorRenderer source, Transform transform)
    {
        var whole = source.Bounds;
        var (kept, searched, scale) = (whole, whole, 0.0);
        for (var pass = 0; pass < PassesMax; pass++)
        {
            var finer = GetScale(transform, kept, searched);
            if (finer < scale * GainMin) break;
            scale = finer;
            if (FindContent(source, transform, searched, scale) is not { } content) break;
            kept = Equalize(AddMargin(ToArea(content, whole), transform.TrimMargin, whole), transform.TrimEqual, whole);
            searched = ToArea(content.Inflate(BorderPixels), whole);
        }
        return kept;
    }

    private static double GetScale(Transform transform, VectorArea kept, VectorArea searched)
    {
        var (_, x, y) = VectorGeometry.PlanScale(transform, VectorGeometry.Crop(transform, kept) ?? kept);
        var pixels = searched.Width * searched.Height;
        var least = Math.Min(1, Math.Sqrt(DeclaredPixelsMax / pixels));
        var most = Math.Min(Math.Sqrt(PixelsMax / pixels), SideMax / Math.Max(searched.Width, searched.Height));
        return Math.Min(most, Math.Max(least, Math.Max(x, y)));
    }

    private static VectorWindow? FindContent(VectorRenderer source, Transform transform, VectorArea area, double scale)
    {
        var window = VectorGeometry.GetWindow(source.Bounds, area, scale, scale);
        using var picture = new WorkingImage(source.Render(window), frames: 1);
        picture.Materialize();
        return Trimming.Find(picture, transform with { TrimEqual = Axes.None, TrimMargin = 0 }) is { } found
            ? window with { Region = found with { X = window.Region.X + found.X, Y = window.Region.Y + found.Y } }
            : null;
    }

    private static VectorArea ToArea(VectorWindow window, VectorArea whole)
    {
        var (across, down) = (whole.Width / window.FullWidth, whole.Height / window.FullHeight);
        var (x, y, width, height) = window.Region;
        return new VectorArea(x * across, y * down, width * across, height * down);
    }

    private static VectorArea AddMargin(VectorArea area, int margin, VectorArea whole)
    {
        var (x, y) = (Math.Max(0, area.X - margin), Math.Max(0, area.Y - margin));
        return new(
            x, y, Math.Min(whole.Width, area.Right + margin) - x, Math.Min(whole.Height, area.Bottom + margin) - y);
    }

    private static VectorArea Equalize(VectorArea area, Axes axes, VectorArea whole)
    {
        var (left, top) = (Math.Min(area.X, whole.Width - area.Right), Math.Min(area.Y, whole.Height - area.Bottom));
        if (axes.HasFlag(Axes.Horizontal)) area = area with { X = left, Width = whole.Width - (2 * left) };
        return axes.HasFlag(Axes.Vertical) ? area with { Y = top, Height = whole.Height - (2 * top) } : area;
    }
}
