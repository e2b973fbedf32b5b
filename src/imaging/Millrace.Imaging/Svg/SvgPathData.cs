using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace Millrace.Imaging.Svg;

/// <summary>Approximates path data with straight lines, in order to measure it.</summary>
internal sealed partial class SvgPathData
{
    private const int Steps = 24;

    private readonly string _data;
    private int _at;
    private Vector2 _pen;
    private Vector2 _start;
    private Vector2 _control;

    private SvgPathData(string data) => _data = data;

    public float Length { get; private set; }

    /// <summary>The bounding box, or null if the path draws nothing.</summary>
    public SvgBox? Bounds { get; private set; }

    /// <summary>Reads the data up to its end or its first error.</summary>
    public static SvgPathData Measure(string data)
    {
        var path = new SvgPathData(data);
        var (command, previous) = ('Z', 'Z');
        while (path.ReadCommand(command) is { } next)
        {
            command = next;
            if (!path.Draw(command, previous)) break;
            previous = char.ToUpperInvariant(command);
        }
        return path;
    }

    // Further numbers repeat the last command, and those after a move are lines.
    private char? ReadCommand(char last)
    {
        while (_at < _data.Length && (char.IsWhiteSpace(_data[_at]) || _data[_at] == ',')) _at++;
        if (_at == _data.Length) return null;
        if (char.IsAsciiLetter(_data[_at])) return _data[_at++];
        return last switch { 'Z' or 'z' => null, 'M' => 'L', 'm' => 'l', _ => last };
    }

    private bool Draw(char command, char previous)
    {
        var origin = char.IsLower(command) ? _pen : default;
        Vector2 Point() => origin + new Vector2(Read(Number()), Read(Number()));
        Vector2 Mirror(string after) => after.Contains(previous) ? (2 * _pen) - _control : _pen;
        return char.ToUpperInvariant(command) switch
        {
            'M' => IsValid(_start = _pen = Point()),
            'Z' => LineTo(_start),
            'L' => LineTo(Point()),
            'H' => LineTo(_pen with { X = origin.X + Read(Number()) }),
            'V' => LineTo(_pen with { Y = origin.Y + Read(Number()) }),
            'C' => CurveTo(Point(), Point(), Point()),
            'S' => CurveTo(Mirror("CS"), Point(), Point()),
            'Q' => CurveTo(Point(), Point()),
            'T' => CurveTo(Mirror("QT"), Point()),
            'A' => ArcTo(new(Read(Number()), Read(Number())), Read(Number()), Read(Flag()), Read(Flag()), Point()),
            _ => false,
        };
    }

    private float Read(Regex syntax)
    {
        var match = syntax.Match(_data, _at);
        _at += match.Length;
        return match.Success ? float.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : float.NaN;
    }

    private static bool IsValid(Vector2 point) => float.IsFinite(point.X + point.Y);

    private bool LineTo(Vector2 end)
    {
        if (!IsValid(end)) return false;
        Length += Vector2.Distance(_pen, end);
        Bounds = new SvgBox(Vector2.Min(_pen, end), Vector2.Max(_pen, end)).Union(Bounds);
        _pen = end;
        return true;
    }

    // De Casteljau's algorithm, for any number of control points.
    private bool CurveTo(params Vector2[] points)
    {
        var start = _pen;
        _control = points[^2];
        return Follow(share =>
        {
            Span<Vector2> work = [start, .. points];
            for (var count = points.Length; count > 0; count--)
            {
                for (var i = 0; i < count; i++) work[i] = Vector2.Lerp(work[i], work[i + 1], share);
            }
            return work[0];
        });
    }

    // The arc is constructed in a space where its ellipse is a circle.
    private bool ArcTo(Vector2 radii, float degrees, float isLarge, float isClockwise, Vector2 end)
    {
        var rotation = Matrix3x2.CreateRotation(float.DegreesToRadians(degrees));
        var toUser = Matrix3x2.CreateScale(Vector2.Abs(radii)) * rotation;
        if (end == _pen || !Matrix3x2.Invert(toUser, out var toCircle)) return LineTo(end);
        var from = Vector2.Transform(_pen, toCircle);
        var half = (Vector2.Transform(end, toCircle) - from) / 2;
        var height = MathF.Sqrt(Math.Max(0, 1 - half.LengthSquared()));
        var side = isLarge == isClockwise ? -1 : 1;
        var center = from + half + (side * height * Vector2.Normalize(new(-half.Y, half.X)));
        var small = 2 * MathF.Atan2(half.Length(), height);
        var angle = (isLarge == 1 ? MathF.Tau - small : small) * (isClockwise == 1 ? 1 : -1);
        return Follow(share => Vector2.Transform(from, Matrix3x2.CreateRotation(angle * share, center) * toUser));
    }

    private bool Follow(Func<float, Vector2> curve) =>
        Enumerable.Range(1, Steps).All(step => LineTo(curve((float)step / Steps)));

    [GeneratedRegex(@"\G[\s,]*([+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?)")]
    private static partial Regex Number();

    [GeneratedRegex(@"\G[\s,]*([01])")]
    private static partial Regex Flag();
}

/// <summary>A rectangle in user units, given by two corners.</summary>
internal readonly record struct SvgBox(Vector2 Min, Vector2 Max)
{
    public Vector2 Size => Max - Min;

    public SvgBox Union(SvgBox? other) =>
        other is { } box ? new(Vector2.Min(Min, box.Min), Vector2.Max(Max, box.Max)) : this;

    /// <summary>Returns the bounding box of the transformed rectangle.</summary>
    public SvgBox Transform(Matrix3x2 matrix) => ((Vector2[])[Min, Max, new(Min.X, Max.Y), new(Max.X, Min.Y)])
        .Select(corner => Vector2.Transform(corner, matrix))
        .Select(corner => new SvgBox(corner, corner)).Aggregate((all, each) => all.Union(each));
}
