using System.Buffers;
using System.Globalization;
using System.Text;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The canonical text of a transform: a query string without '?', parameters in the order of the catalogue, values that
/// differ from their default only. Of transforms in normal form, equal ones and no others have equal texts, and
/// <see cref="TransformParser"/> reads every text back to its transform.
/// </summary>
public static class TransformText
{
    // No parameter has a colon in its name.
    private const string Telling = "tell:";
    private const int ToldLengthMax = 64;

    private static readonly SearchValues<char> Plain =
        SearchValues.Create("-.,:0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Writes the text; empty for a transform that changes nothing.</summary>
    /// <param name="transform">In normal form, as the parser and <see cref="CanonicalTransform"/> give it.</param>
    public static string Write(Transform transform)
    {
        if (transform.Told is { } told) return Telling + told;
        var text = new StringBuilder();
        foreach (var parameter in TransformParameters.All)
        {
            if (parameter.Write(transform) is not { } value) continue;
            if (text.Length > 0) text.Append('&');
            Escape(text.Append(parameter.Name).Append('='), value);
        }
        return text.ToString();
    }

    // Texts are stored and compared: what stood as it is before must go on to.
    private static void Escape(StringBuilder text, string value)
    {
        if (value.AsSpan().IndexOfAnyExcept(Plain) < 0)
        {
            text.Append(value);
            return;
        }
        foreach (var letter in Encoding.UTF8.GetBytes(value))
        {
            if (Plain.Contains((char)letter)) text.Append((char)letter);
            else text.Append('%').Append(letter.ToString("X2", CultureInfo.InvariantCulture));
        }
    }

    /// <summary>
    /// Reads what <see cref="Write"/> has written, also what no caller can ask for by a query.
    /// </summary>
    public static TransformParsing Read(string text)
    {
        if (!text.StartsWith(Telling, StringComparison.Ordinal)) return TransformParser.Parse(text);
        var told = text[Telling.Length..];
        return told.Length <= ToldLengthMax && told.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-')
            ? new(Transform.Telling(told), null)
            : new(null, TransformRefusal.Of("tell", text, "letters, digits and hyphens"));
    }

    internal static string? Number(int? value) => value?.ToString(CultureInfo.InvariantCulture);

    internal static string? NumberUnlessZero(int value) => value == 0 ? null : Number(value);

    internal static string? NumberUnlessZero(decimal value) =>
        value == 0 ? null : value.ToString("0.##", CultureInfo.InvariantCulture);

    internal static string Factor(decimal value) => value.ToString("0.####", CultureInfo.InvariantCulture);

    internal static string? Zoom(Zoom? zoom) => zoom switch
    {
        null => null,
        { } z when z.X == z.Y => Factor(z.X),
        { } z => $"{Factor(z.X)},{Factor(z.Y)}",
    };

    internal static string? CropRatio(CropRatio? ratio) =>
        ratio is { } r ? Factor(r.Value) + (r.Grows ? ",grow" : "") : null;

    internal static string? Switch(bool value) => value ? "true" : null;

    internal static string? Name<T>(ParameterChoice<T> choice, T value, T fallback) =>
        EqualityComparer<T>.Default.Equals(value, fallback) ? null : choice.Name(value);

    internal static string? Gravity(Gravity? gravity) => gravity switch
    {
        null => null,
        { } g when g == Imaging.Transforms.Gravity.Center => null,
        { } g => OwnGravity(g),
    };

    /// <summary>One that has no default: the centre is written too.</summary>
    internal static string? OwnGravity(Gravity? gravity) => gravity switch
    {
        null => null,
        { Kind: GravityKind.Smart } => "smart",
        { } g when Compass.Name(g) is { } name => g.OffsetX.Value == 0 && g.OffsetY.Value == 0
            ? name
            : $"{name},{Length(g.OffsetX)},{Length(g.OffsetY)}",
        { } g => $"{Share(g.X)},{Share(g.Y)}",
    };

    internal static string? Crop(Crop? crop) => crop switch
    {
        null => null,
        { X: { } x, Y: { } y } => $"{Length(x)},{Length(y)},{Length(crop.Width)},{Length(crop.Height)}",
        _ => $"{Length(crop.Width)},{Length(crop.Height)}",
    };

    internal static string? Padding(Padding p) => p switch
    {
        { Top: 0, Right: 0, Bottom: 0, Left: 0 } => null,
        _ when p.Top != p.Bottom || p.Left != p.Right => $"{p.Top},{p.Right},{p.Bottom},{p.Left}",
        _ when p.Top != p.Right => $"{p.Top},{p.Right}",
        _ => Number(p.Top),
    };

    internal static string? Color(Color? color) => color switch
    {
        null => null,
        { Alpha: byte.MaxValue } c => Convert.ToHexStringLower([c.Red, c.Green, c.Blue]),
        { } c => Convert.ToHexStringLower([c.Red, c.Green, c.Blue, c.Alpha]),
    };

    internal static string Length(Extent extent) => extent.IsShare ? Share(extent.Value) : Number(extent.Value)!;

    private static string Share(int tenThousandths) =>
        (tenThousandths / 100m).ToString("0.##", CultureInfo.InvariantCulture) + "%";
}
