using System.Text.RegularExpressions;

namespace Millrace.Imaging.Svg.Css;

/// <summary>Evaluates <c>calc()</c>, <c>min()</c>, <c>max()</c> and <c>clamp()</c>, which librsvg ignores.</summary>
internal sealed partial class CssMath(Queue<string> tokens, Func<string, float> parseOperand)
{
    // This also limits the depth of the recursion.
    private const int LengthMax = 500;

    private static readonly Quantity Invalid = new(float.NaN, 0);

    /// <summary>
    /// Returns whether a value has a mathematical function or a unit that librsvg lacks. A value with a variable is
    /// checked after the substitution.
    /// </summary>
    public static bool IsComputed(string value) => !CssScope.UsesVariable(value)
        && !value.StartsWith("url(", StringComparison.Ordinal) && FunctionOrUnit().IsMatch(value);

    /// <summary>Returns whether browsers ignore a function too, as in <c>calc(100% - 20)</c>.</summary>
    public static bool IsInvalid(string value) => value.Length <= LengthMax && !OtherName().IsMatch(value)
        && float.IsNaN(Evaluate(value, operand => Operand().IsMatch(operand) ? 1 : float.NaN));

    /// <summary>Returns the value of a function, or NaN if it is invalid or unsupported.</summary>
    /// <param name="parseOperand">Converts a number with its unit, or returns NaN.</param>
    public static float Evaluate(string text, Func<string, float> parseOperand)
    {
        if (text.Length > LengthMax) return float.NaN;
        Queue<string> tokens = new(Token().Matches(text.ToLowerInvariant()).Select(match => match.Value));
        var result = new CssMath(tokens, parseOperand).ReadOperand();
        return tokens.Count == 0 ? result.Value : float.NaN;
    }

    private Quantity ReadSum()
    {
        var sum = ReadProduct();
        while (Take("+", "-") is { } sign)
        {
            var term = ReadProduct();
            var value = sign == "+" ? sum.Value + term.Value : sum.Value - term.Value;
            sum = sum.Dimension == term.Dimension ? sum with { Value = value } : Invalid;
        }
        return sum;
    }

    private Quantity ReadProduct()
    {
        var product = ReadOperand();
        while (Take("*", "/") is { } sign)
        {
            var factor = ReadOperand();
            product = sign == "*"
                ? new(product.Value * factor.Value, product.Dimension + factor.Dimension)
                : new(product.Value / factor.Value, product.Dimension - factor.Dimension);
        }
        return product;
    }

    private Quantity ReadOperand()
    {
        if (!tokens.TryDequeue(out var token)) return Invalid;
        if (!token.EndsWith('(')) return new(parseOperand(token), char.IsAsciiDigit(token[^1]) ? 0 : 1);
        List<Quantity> arguments = [ReadSum()];
        while (Take(",") is not null) arguments.Add(ReadSum());
        if (Take(")") is null || arguments.Exists(each => each.Dimension != arguments[0].Dimension)) return Invalid;
        return arguments[0] with { Value = Call(token, arguments.ConvertAll(each => each.Value)) };
    }

    private static float Call(string function, List<float> arguments) => (function, arguments) switch
    {
        ("(" or "calc(", [var value]) => value,
        ("min(", _) => arguments.Aggregate(MathF.Min),
        ("max(", _) => arguments.Aggregate(MathF.Max),
        ("clamp(", [var least, var value, var most]) => MathF.Max(least, MathF.Min(value, most)),
        _ => float.NaN,
    };

    private string? Take(params string[] expected) =>
        tokens.TryPeek(out var next) && expected.Contains(next) ? tokens.Dequeue() : null;

    [GeneratedRegex(@"[a-z]*\(|[^\s()*/,]+|\S")]
    private static partial Regex Token();

    [GeneratedRegex(
        """
        \b(?:calc|min|max|clamp|round|mod|rem|abs|sign|a?sin|a?cos|a?tan2?|pow|sqrt|hypot|log|exp|env|attr|if)\(
        | [0-9](?:[sld]?v(?:w|h|i|b|min|max)|cq[a-z]{1,3}|r?lh|cap|ic)\b
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex FunctionOrUnit();

    // A function or a constant that cannot be evaluated.
    [GeneratedRegex(@"\b(?!(?:calc|min|max|clamp)\()[a-zA-Z]")]
    private static partial Regex OtherName();

    [GeneratedRegex(@"^[-+]?[.0-9]+(?:e[-+]?[0-9]+)?[a-z%]*$")]
    private static partial Regex Operand();

    /// <param name="Dimension">The power of the unit: 0 for a number, and 1 for a length or a percentage.</param>
    private readonly record struct Quantity(float Value, int Dimension);
}
