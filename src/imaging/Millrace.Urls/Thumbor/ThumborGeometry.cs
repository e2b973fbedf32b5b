using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>The filters that change the geometry and the canvas. They return false for invalid arguments.</summary>
internal static class ThumborGeometry
{
    private const int CoordinateMax = 1_000_000;

    /// <summary>Reads <c>fill(COLOR[,FILL_TRANSPARENT])</c>.</summary>
    public static bool Fill(string[] arguments, ThumborDraft draft)
    {
        if (arguments.Length == 0) return false;
        // The canvas is extended even if the color is invalid, so that the size is right.
        draft.Layout = draft.Layout with { Fills = true };
        return SetFill(arguments[0], draft.IsImagor || IsTrue(arguments.ElementAtOrDefault(1)), draft);
    }

    /// <summary>Reads imagor's <c>padding(COLOR,LEFT[,TOP[,RIGHT,BOTTOM]])</c>.</summary>
    public static bool Pad(string[] arguments, ThumborDraft draft)
    {
        int[] sides =
            [.. arguments.Skip(1).Select(text => UrlNumbers.ParseInteger(text, 0, TransformValues.BorderMax) ?? -1)];
        // A transform has only one fill color.
        if (sides.Length is not (1 or 2 or 4) || sides.Contains(-1) || draft.Layout.Fill is not null
            || !SetFill(arguments[0], isBehind: true, draft))
        {
            return false;
        }

        int Get(int index) => sides[index % sides.Length];
        (draft.Layout, draft.HasPaddingFilter) =
            (draft.Layout with { Padding = new(Get(1), Get(2), Get(3), Get(0)) }, true);
        return true;
    }

    /// <summary>
    /// Reads thumbor's <c>round_corner(X[|Y],R,G,B[,TRANSPARENT])</c> or imagor's <c>(X[,Y[,COLOR]])</c>.
    /// </summary>
    public static bool RoundCorners(string[] arguments, ThumborDraft draft)
    {
        var (radii, color) = arguments switch
        {
            [var both, var red, var green, var blue, .. var rest] => (Uri.UnescapeDataString(both).Split('|'),
                IsTrue(rest.FirstOrDefault()) ? "transparent" : $"rgb({red},{green},{blue})"),
            [var across, var down, var name] => ([across, down], Uri.UnescapeDataString(name)),
            _ => (arguments, "transparent"),
        };
        if (radii.Length is not (1 or 2)
            || (UrlNumbers.ParseLength(radii[0]), UrlNumbers.ParseLength(radii[^1]), CssColor.Parse(color))
            is not ({ } x, { } y, { } outside))
        {
            return false;
        }

        if (x > 0 && y > 0) draft.Transform = draft.Transform with { Corners = new(new(x), new(y), outside) };
        return true;
    }

    public static bool AddFocalBox(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text]) return false;
        decimal?[] edges =
            [.. text.Split(['x', ':'], 5).Select(edge => UrlNumbers.ParseDecimal(edge, 0, CoordinateMax))];
        // imagor also accepts a point.
        var isPoint = edges.Length == 2;
        if (isPoint) edges = [.. edges, .. edges];
        if (edges is not [{ } left, { } top, { } right, { } bottom]) return false;
        var isEmpty = left >= right || top >= bottom;
        if (isEmpty && !isPoint) return false;
        var boxes = draft.Layout.Focals.Boxes;
        draft.Layout = draft.Layout with { Focals = new([.. boxes, new(left, top, right, bottom)]) };
        return true;
    }

    public static bool SetProportion(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text] || UrlNumbers.ParseDecimal(text, 0, 100) is not (> 0 and { } value))
            return false;
        // imagor also takes a percentage.
        if (value > 1) value /= 100;
        draft.Layout = draft.Layout with { Proportion = draft.Layout.Proportion * value };
        return true;
    }

    // thumbor rotates counterclockwise.
    public static bool Rotate(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text] || UrlNumbers.ParseInteger(text, -CoordinateMax, CoordinateMax) is not { } angle
            || angle % 90 != 0)
        {
            return false;
        }
        draft.Layout = draft.Layout with { Rotate = (draft.Layout.Rotate - (angle % 360) + 360) % 360 };
        return true;
    }

    private static bool SetFill(string name, bool isBehind, ThumborDraft draft)
    {
        var color = CssColor.Parse(name == "none" ? "transparent" : PercentEncoding.Decode(name) ?? "");
        var kind = name switch { "auto" => FillKind.Auto, "blur" => FillKind.Blur, _ => FillKind.Color };
        if (kind == FillKind.Color && color is null) return false;
        var fill = new CanvasFill(kind, color is { Alpha: > 0 } visible ? visible : default, isBehind);
        draft.Layout = draft.Layout with { Fill = fill };
        return true;
    }

    private static bool IsTrue(string? text) => text is "1" or "true" or "True";
}
