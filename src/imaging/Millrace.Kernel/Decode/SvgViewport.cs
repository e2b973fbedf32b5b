using System.Text;
using System.Text.RegularExpressions;
using Millrace.Imaging.Transforms;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Nests a drawing in a document that shows only a window of it. libvips can only scale a whole drawing, by the same
/// factor on both axes, and librsvg then allocates every layer at that full size. Changing the drawing's own viewBox
/// instead would change the meaning of its percentages.
/// </summary>
internal sealed partial class SvgViewport
{
    // Keeps the drawing's style sheet from applying these properties to the added elements.
    private const string Neutral =
        "overflow:visible;opacity:1;filter:none;mask:none;clip-path:none;transform:none;font-size:inherit";

    private readonly VectorArea _bounds;
    private readonly byte[] _prolog;
    private readonly byte[] _drawing;

    /// <param name="bytes">The SVG document.</param>
    /// <param name="bounds">The size of the drawing, which replaces the size in its root element.</param>
    public SvgViewport(byte[] bytes, VectorArea bounds)
    {
        // Latin-1 maps each byte to one character, so the document keeps its encoding.
        var text = Encoding.Latin1.GetString(FromUtf16(bytes));
        var root = RootTag().Match(text);
        if (!root.Success) throw ImageDecodeException.Damaged("SVG");
        var name = root.Groups["name"];
        var kept = root.Groups["attribute"].Captures.Select(each => each.Value).Where(each => !Layout().IsMatch(each));
        var size = FormattableString.Invariant($" width='{bounds.Width:R}' height='{bounds.Height:R}'");
        _bounds = bounds;
        _prolog = Encoding.Latin1.GetBytes(text[..name.Index]);
        _drawing = Encoding.Latin1.GetBytes(
            string.Concat(name.Value, size, string.Concat(kept), text.AsSpan(root.Length)));
        MayUseFilters = text.Contains("filter", StringComparison.OrdinalIgnoreCase);
    }

    public bool MayUseFilters { get; }

    /// <summary>Returns a document that has the size of the window's region and shows that region.</summary>
    public byte[] Show(VectorWindow window)
    {
        var (x, y, width, height) = window.Region;
        var start = CreateTag(width, height, new VectorArea(x, y, width, height))
            + CreateTag(window.FullWidth, window.FullHeight, _bounds);
        return [.. _prolog, .. Encoding.ASCII.GetBytes(start), .. _drawing, .. "</svg></svg>"u8];
    }

    private static string CreateTag(int width, int height, VectorArea view) => FormattableString.Invariant(
        $"""
        <svg xmlns='http://www.w3.org/2000/svg' viewBox='{view.X:R} {view.Y:R} {view.Width:R} {view.Height:R}'
         preserveAspectRatio='none' style='width:{width}px;height:{height}px;{Neutral}'>
        """);

    private static byte[] FromUtf16(byte[] bytes)
    {
        if (bytes is not ([0xFF, 0xFE, ..] or [0xFE, 0xFF, ..])) return bytes;
        var text = (bytes[0] == 0xFF ? Encoding.Unicode : Encoding.BigEndianUnicode).GetString(bytes.AsSpan(2));
        return Encoding.UTF8.GetBytes(Declaration().Replace(text, ""));
    }

    [GeneratedRegex("""
        \A(?>[^<]+ | <!--.*?--> | <\?.*?\?>
            | <!DOCTYPE(?>[^\[>"']+ | "[^"]*" | '[^']*' | \[(?><!--.*?--> | "[^"]*" | '[^']*' | [^\]])*\])*>)*
        (?<name><(?>[^\s/>!?]+))
        (?<attribute>(?>\s+[^\s=/>]+\s*=\s*(?>"[^"]*" | '[^']*')))*
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex RootTag();

    // A root element ignores x and y, but a nested one does not.
    [GeneratedRegex(@"\A\s+(?:x|y|width|height)\s*=")]
    private static partial Regex Layout();

    [GeneratedRegex(@"\A<\?xml\s[^>]*>")]
    private static partial Regex Declaration();
}
