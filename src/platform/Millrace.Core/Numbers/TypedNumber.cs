using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Primitives;

namespace Millrace.Core.Numbers;

/// <summary>
/// Reads a number that a person has written, with a decimal point or a decimal comma and with or without thousands
/// separators. A spelling that means different numbers in different countries is an error.
/// </summary>
public static partial class TypedNumber
{
    private const int LengthMax = 64;
    private const string NotANumber = "Write only a number, such as 1500 or 9.99.";

    /// <summary>Returns the number, or a sentence that says how to write it.</summary>
    public static Result<decimal, string> Parse(string text)
    {
        text = text.Trim();
        if (text.Length > LengthMax) return NotANumber;
        if (Ambiguous().IsMatch(text)) return DescribeAmbiguity(text);
        if (Number().Match(text) is not { Success: true } match) return NotANumber;

        var whole = string.Concat(match.Groups["whole"].Value.Where(char.IsAsciiDigit));
        var plain = $"{match.Groups["sign"]}{whole}.{match.Groups["fraction"]}{match.Groups["exponent"]}";
        return decimal.TryParse(plain, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : NotANumber;
    }

    /// <summary>Writes a number so that <see cref="Parse"/> accepts it.</summary>
    public static string Format(decimal number)
    {
        var text = number.ToString("0.############################", CultureInfo.InvariantCulture);
        return Ambiguous().IsMatch(text) ? text + "0" : text;
    }

    private static string DescribeAmbiguity(string text)
    {
        var thousands = text.Remove(text.Length - 4, 1);
        var fraction = Format(decimal.Parse(text.Replace(',', '.'), CultureInfo.InvariantCulture));
        return $"{text} is ambiguous. Write {thousands} or {fraction}.";
    }

    [GeneratedRegex("^[+-]?[1-9][0-9]{0,2}[.,][0-9]{3}$")]
    private static partial Regex Ambiguous();

    // All groups have three digits and the same separator, which differs from the decimal separator.
    [GeneratedRegex(
        """
        ^(?<sign>[+-])?
        (?<whole>[0-9]* | [1-9][0-9]{0,2} (?<group>[.,'’\p{Zs}]) [0-9]{3} (\k<group>[0-9]{3})*)
        ((?!\k<group>)[.,] (?<fraction>[0-9]*))?
        (?<exponent>[eE][+-]?[0-9]+)?$
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Number();
}
