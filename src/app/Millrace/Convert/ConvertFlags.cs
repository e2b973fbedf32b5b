using Millrace.Imaging.Transforms;

namespace Millrace.Convert;

/// <summary>
/// Lets the options of <c>millrace convert</c> that accept <c>true</c> appear without a value. The parser cannot do
/// this, because an option with an optional value would also consume a file name that follows it.
/// </summary>
internal static class ConvertFlags
{
    // These words are not valid values, but they are meant as values. The transform parser rejects them with a clear
    // error, whereas an output file named "no" would go unnoticed.
    private static readonly string[] Mistakes = ["yes", "no", "on", "off"];

    /// <summary>Returns whether a parameter's option can appear without a value.</summary>
    public static bool IsFlag(TransformParameter parameter) => parameter.Choices.Contains("true") || IsTrim(parameter);

    /// <summary>Adds the value <c>true</c> to each flag that has no value.</summary>
    public static string[] AddValues(IReadOnlyList<string> arguments)
    {
        string[] result = [.. arguments];
        for (var i = 0; i < result.Length && result[i] != "--"; i++)
        {
            if (FindFlag(result[i]) is { } flag && !(i + 1 < result.Length && IsValue(result[i + 1], flag)))
                result[i] += "=true";
        }
        return result;
    }

    private static TransformParameter? FindFlag(string argument) =>
        argument is ['-', '-', .. var name] && TransformParameters.Find(name) is { } parameter && IsFlag(parameter)
            ? parameter
            : null;

    private static bool IsValue(string text, TransformParameter flag) =>
        flag.Choices.Concat(["true", "false", "", .. Mistakes]).Contains(text, StringComparer.OrdinalIgnoreCase)
        || (IsTrim(flag) && text.All(char.IsAsciiDigit));

    // The trim parameter accepts a threshold in addition to true and false.
    private static bool IsTrim(TransformParameter parameter) => parameter.Name == "trim";
}
