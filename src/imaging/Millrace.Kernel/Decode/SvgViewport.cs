using System.Text;
using Millrace.Imaging.Transforms;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Nests a drawing in a document that shows only a window of it. libvips can only scale a whole drawing, by the same
/// factor on both axes, and librsvg then allocates every layer at that full size. Changing the drawing's own viewBox
/// instead would change the meaning of its percentages.
/// </summary>
/// <param name="drawing">A normalized document in UTF-8, whose selectors cannot match the added elements.</param>
internal sealed class SvgViewport(byte[] drawing, VectorArea bounds)
{
    public bool MayUseFilters { get; } =
        drawing.AsSpan().IndexOf("filter"u8) >= 0 || drawing.AsSpan().IndexOf("FILTER"u8) >= 0;

    /// <summary>Returns a document that has the size of the window's region and shows that region.</summary>
    public byte[] Show(VectorWindow window)
    {
        var (x, y, width, height) = window.Region;
        var start = CreateTag(width, height, new VectorArea(x, y, width, height))
            + CreateTag(window.FullWidth, window.FullHeight, bounds);
        return [.. Encoding.ASCII.GetBytes(start), .. drawing, .. "</svg></svg>"u8];
    }

    private static string CreateTag(int width, int height, VectorArea view) => FormattableString.Invariant(
        $"""
        <svg xmlns='http://www.w3.org/2000/svg' viewBox='{view.X:R} {view.Y:R} {view.Width:R} {view.Height:R}'
         preserveAspectRatio='none' width='{width}' height='{height}' overflow='visible'>
        """);
}
