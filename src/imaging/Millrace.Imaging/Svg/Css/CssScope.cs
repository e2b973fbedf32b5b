using System.Text;

namespace Millrace.Imaging.Svg.Css;

/// <summary>The CSS variables of an element, including the inherited ones.</summary>
internal sealed class CssScope(Dictionary<string, string> variables, CssScope? parent)
{
    private const string Function = "var(";

    // The maximum length of a chain of variables. It also ends cycles.
    private const int DepthMax = 16;

    private readonly Dictionary<string, string> _variables = variables;
    private readonly CssScope? _parent = parent;

    public static bool UsesVariable(string value) => value.Contains(Function, StringComparison.OrdinalIgnoreCase);

    /// <summary>Replaces each <c>var()</c> in a value.</summary>
    /// <param name="budget">The remaining work, because variables can expand exponentially.</param>
    /// <returns>Null if a variable has neither a value nor a fallback, or if the budget is exhausted.</returns>
    public string? Substitute(string value, ref long budget) => Substitute(value, 0, ref budget);

    private string? Substitute(ReadOnlySpan<char> value, int depth, ref long budget)
    {
        budget -= value.Length + 1;
        if (budget < 0 || depth > DepthMax) return null;
        var result = new StringBuilder();
        while (value.IndexOf(Function, StringComparison.OrdinalIgnoreCase) is >= 0 and var start)
        {
            var rest = value[(start + Function.Length)..];
            var end = FindClosingParenthesis(rest);
            if (end < 0 || Evaluate(rest[..end], depth + 1, ref budget) is not { } replacement) return null;
            result.Append(value[..start]).Append(replacement);
            value = rest[(end + 1)..];
        }
        return result.Append(value).ToString();
    }

    private string? Evaluate(ReadOnlySpan<char> arguments, int depth, ref long budget)
    {
        var comma = arguments.IndexOf(',');
        var name = (comma < 0 ? arguments : arguments[..comma]).Trim().ToString();
        return Find(name, depth, ref budget)
            ?? (comma < 0 ? null : Substitute(arguments[(comma + 1)..].Trim(), depth, ref budget));
    }

    // A variable that refers to other variables is evaluated in the scope that defines it.
    private string? Find(string name, int depth, ref long budget)
    {
        for (var scope = this; scope is not null; scope = scope._parent)
        {
            budget -= name.Length + 1;
            if (scope._variables.TryGetValue(name, out var value)) return scope.Substitute(value, depth, ref budget);
        }
        return null;
    }

    private static int FindClosingParenthesis(ReadOnlySpan<char> text)
    {
        var open = 1;
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] == '(') open++;
            else if (text[at] == ')' && --open == 0) return at;
        }
        return -1;
    }
}
