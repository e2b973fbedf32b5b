using System.Globalization;
using Millrace.Imaging.Transforms;
using Millrace.Primitives;

namespace Millrace.WebConsole.Playground;

/// <summary>The query string that the playground edits. The text may be invalid while the user is typing.</summary>
public sealed record TransformQuery(string Text)
{
    private const int DefaultSide = 800;

    /// <summary>Whether the image is cropped to a width and a height, so that a focus point has an effect.</summary>
    public bool HasFrame => Parse().Value?.Transform.Fit is Fit.Cover or Fit.CoverDown;

    public Result<ParsedTransform, TransformError> Parse() => TransformParser.Parse(Text);

    /// <summary>Returns the decoded value of a parameter, or an empty string if the parameter is not set.</summary>
    public string Get(string name) => Split().Find(pair => IsNamed(pair, name)) is { } found
        ? Uri.UnescapeDataString(found[(name.Length + 1)..].Replace('+', ' '))
        : "";

    /// <summary>Sets a parameter. An empty value removes the parameter.</summary>
    public TransformQuery With(string name, string? value)
    {
        var pairs = Split();
        var position = pairs.FindIndex(pair => IsNamed(pair, name));
        pairs.RemoveAll(pair => IsNamed(pair, name));
        if (!string.IsNullOrEmpty(value))
            pairs.Insert(position < 0 ? pairs.Count : position, $"{name}={Escape(value)}");
        return new(string.Join('&', pairs));
    }

    /// <summary>
    /// Sets a parameter from a text field, which accepts decimal commas, and plain text as a watermark. An invalid
    /// value stays as it was typed.
    /// </summary>
    public TransformQuery WithTyped(string name, string text)
    {
        if (text.Length == 0) return With(name, null);
        string[] readings = name == "watermark" ? ReadWatermark(text) : [text, text.Replace(',', '.')];
        return readings.Select(value => With(name, value))
            .FirstOrDefault(query => query.Parse().Error?.Parameter != name, With(name, text));
    }

    /// <summary>Sets the output format, and removes the parameters that the format does not support.</summary>
    public TransformQuery WithFormat(string format) => Choose("format", format);

    /// <summary>
    /// Sets a parameter from a list or a tool. If the query was valid, adds the size and the fit that the value needs,
    /// and removes the parameters that conflict with it.
    /// </summary>
    public TransformQuery Choose(string name, string? value)
    {
        var query = With(name, value);
        if (Parse().Error is not null) return query;
        if (name is "fit" or "gravity" or "extend-ratio" && query.Parse().Error?.Parameter == name)
            query = (name == "gravity" ? WithFrame() : WithBothSides(null)).With(name, value);
        while (query.Parse().Error is { Parameter: var other } && other != name && query.Get(other).Length > 0)
            query = query.With(other, null);
        return query;
    }

    /// <summary>Crops the result to a shape. Unlike cover, cover-down also gives a small image that shape.</summary>
    /// <param name="ratio">The width divided by the height, or null for the current shape or else a square.</param>
    public TransformQuery WithFrame(double? ratio = null) =>
        HasFrame && ratio is null ? this : WithBothSides(ratio).Choose("fit", "cover-down");

    /// <summary>Removes the crop area and the focus points, which were chosen in one photo.</summary>
    public TransformQuery WithoutPlaces() => With("crop", null).WithoutPoint("gravity").WithoutPoint("crop-gravity");

    /// <summary>Returns a query with only the given parameters.</summary>
    public TransformQuery Keep(IEnumerable<string> names) =>
        new(string.Join('&', Split().Where(pair => names.Any(name => IsNamed(pair, name)))));

    /// <summary>Returns the text with every character escaped that is not allowed in a URL's query.</summary>
    public string ToEscapedText() => string.Join('&', Split().Select(pair => pair.Split('=')[0]).Select(
        name => $"{Escape(name)}={Escape(Get(name))}"));

    // Valid markup keeps its meaning.
    private static string[] ReadWatermark(string typed)
    {
        var markup = typed.StartsWith(Watermark.Text, StringComparison.Ordinal) ? typed : Watermark.Text + typed;
        return [markup, markup.Replace("<", "&#60;", StringComparison.Ordinal)];
    }

    private static bool IsNamed(string pair, string name) => pair.StartsWith(name + "=", StringComparison.Ordinal);

    private static string Escape(string value) => Uri.EscapeDataString(value)
        .Replace("%2C", ",", StringComparison.Ordinal).Replace("%3A", ":", StringComparison.Ordinal);

    // Any other position starts with a name.
    private TransformQuery WithoutPoint(string name) =>
        Get(name) is [var first, ..] && !char.IsAsciiLetter(first) ? With(name, null) : this;

    private TransformQuery WithBothSides(double? ratio)
    {
        var width = GetSide("width") ?? GetSide("height") ?? DefaultSide;
        var height = Math.Clamp((width / ratio) ?? GetSide("height") ?? width, 1, Transform.SideMax);
        return With("width", width.ToString(CultureInfo.InvariantCulture))
            .With("height", height.ToString("0", CultureInfo.InvariantCulture));
    }

    private int? GetSide(string name) =>
        int.TryParse(Get(name), CultureInfo.InvariantCulture, out var side) ? side : null;

    private List<string> Split() => [.. Text.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)];
}
