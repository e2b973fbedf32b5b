using System.Numerics;
using System.Text.RegularExpressions;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Parses a list of transform functions, in the syntax of the attribute or of CSS.</summary>
internal static partial class SvgTransformList
{
    private static readonly (string Unit, float Radians)[] Angles =
        [("deg", MathF.PI / 180), ("grad", MathF.PI / 200), ("rad", 1), ("turn", MathF.Tau), ("", MathF.PI / 180)];

    /// <summary>Returns the matrix, or null if the list is invalid or needs a third dimension.</summary>
    /// <param name="box">The size to which percentages refer, or null if it is unknown.</param>
    public static Matrix3x2? Parse(string list, Vector2? box)
    {
        var functions = Functions().Match(list.ToLowerInvariant());
        if (!functions.Success) return null;
        var all = Matrix3x2.Identity;
        foreach (var (name, arguments) in functions.Groups[1].Captures.Zip(functions.Groups[2].Captures))
        {
            var words = CssText.SplitWords(arguments.Value);
            var matrix = Move(name.Value, words, box ?? new(float.NaN))
                ?? Scale(name.Value, Array.ConvertAll(words, word => Read(word, 1))) ?? Turn(name.Value, words);
            if (matrix is null) return null;
            all = matrix.Value * all;
        }
        return float.IsFinite(all.GetDeterminant() + all.M31 + all.M32) ? all : null;
    }

    /// <summary>Returns whether a length or an angle lacks the unit that CSS requires.</summary>
    public static bool LacksUnit(string list) => MissingUnit().IsMatch(list);

    /// <summary>Returns whether a list has only the functions and the plain numbers of the attribute.</summary>
    public static bool IsAttribute(string list) => AttributeSyntax().IsMatch(list);

    /// <summary>Returns whether librsvg understands a CSS value without rewriting.</summary>
    public static bool IsPlain(string list) => PlainSyntax().IsMatch(list);

    private static Matrix3x2? Move(string name, string[] words, Vector2 box) => (name, words) switch
    {
        ("translate" or "translatex", [var x]) => Matrix3x2.CreateTranslation(Read(x, box.X), 0),
        ("translatey", [var y]) => Matrix3x2.CreateTranslation(0, Read(y, box.Y)),
        ("translate" or "translate3d", [var x, var y, ..]) =>
            Matrix3x2.CreateTranslation(Read(x, box.X), Read(y, box.Y)),
        ("translatez" or "scalez", _) => Matrix3x2.Identity,
        _ => null,
    };

    private static Matrix3x2? Scale(string name, float[] numbers) => (name, numbers) switch
    {
        ("matrix", [var a, var b, var c, var d, var e, var f]) => new(a, b, c, d, e, f),
        ("scale", [var both]) => Matrix3x2.CreateScale(both),
        ("scale" or "scale3d", [var x, var y, ..]) => Matrix3x2.CreateScale(x, y),
        ("scalex", [var x]) => Matrix3x2.CreateScale(x, 1),
        ("scaley", [var y]) => Matrix3x2.CreateScale(1, y),
        _ => null,
    };

    // Without a perspective, a rotation around a horizontal or vertical axis only shortens the other one.
    private static Matrix3x2? Turn(string name, string[] words) => (name, words) switch
    {
        ("rotate" or "rotatez", [var angle]) => Matrix3x2.CreateRotation(ReadAngle(angle)),
        ("rotate", [var angle, var x, var y]) =>
            Matrix3x2.CreateRotation(ReadAngle(angle), new(Read(x, 0), Read(y, 0))),
        ("rotatex", [var angle]) => Matrix3x2.CreateScale(1, MathF.Cos(ReadAngle(angle))),
        ("rotatey", [var angle]) => Matrix3x2.CreateScale(MathF.Cos(ReadAngle(angle)), 1),
        ("skew" or "skewx", [var x]) => Matrix3x2.CreateSkew(ReadAngle(x), 0),
        ("skewy", [var y]) => Matrix3x2.CreateSkew(0, ReadAngle(y)),
        ("skew", [var x, var y]) => Matrix3x2.CreateSkew(ReadAngle(x), ReadAngle(y)),
        _ => null,
    };

    private static float Read(string text, float whole) => SvgStyles.ParseLength(text, whole, fontSize: float.NaN);

    private static float ReadAngle(string text)
    {
        var (unit, radians) = Array.Find(Angles, each => text.EndsWith(each.Unit, StringComparison.Ordinal));
        return Read(text[..^unit.Length], 0) * radians;
    }

    [GeneratedRegex(@"^(?>[\s,]*([a-z3]+)\s*\(([^()]*)\)){0,100}\s*$")]
    private static partial Regex Functions();

    [GeneratedRegex(@"^(?>matrix|translate|scale|rotate|skew[XY]|[-+0-9.eE\s,()])*$")]
    private static partial Regex AttributeSyntax();

    [GeneratedRegex(@"^(?>none|matrix|(?:translate|scale|skew)[XY]?|rotate|px|deg|[-+0-9.\s,()])*$")]
    private static partial Regex PlainSyntax();

    [GeneratedRegex(@"(?:translate|rotate|skew)[XYZ]?\((?>\s*)(?!-?0*\.?0*[\s,)])(?>[-+.0-9]+)[\s,)]")]
    private static partial Regex MissingUnit();
}
