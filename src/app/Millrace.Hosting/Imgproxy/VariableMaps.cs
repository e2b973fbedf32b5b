using System.Globalization;

namespace Millrace.Hosting.Imgproxy;

/// <summary>The building blocks for mapping variables to settings.</summary>
internal static class VariableMaps
{
    /// <summary>For a variable that has no effect, or that the map of another variable reads.</summary>
    public static VariableMap None { get; } = (_, _) => [];

    public static VariableMap Text(string key) => (value, _) => [(key, value)];

    public static VariableMap List(string key, string separator = ",") =>
        (value, _) => Split(value, separator).Select(item => (key, item));

    public static VariableMap Switch(string key) => (value, _) => [(key, IsTrue(value) ? "true" : "false")];

    /// <summary>Maps a number of seconds, clamped to the range of the setting.</summary>
    public static VariableMap Seconds(string key, int min, int max) =>
        (value, _) => [(key, TimeSpan.FromSeconds(Math.Max(min, ParseNumber(value, max))).ToString())];

    /// <summary>Maps a URL path to the form with a leading slash and without a trailing slash.</summary>
    public static VariableMap UrlPath(string key) =>
        (value, _) => [(key, ("/" + value.Split('?', '#')[0].Trim('/')).TrimEnd('/'))];

    /// <summary>Maps a source URL of the operator, to which imgproxy does not apply the allowed sources.</summary>
    public static VariableMap AllowedSource(string key) =>
        (value, _) => [(key, value), ("Pictures:Sources:AlsoAllowed:#", value)];

    /// <summary>Applies a map only if another variable, which takes precedence, is not set.</summary>
    public static VariableMap Unless(string other, VariableMap map) =>
        (value, all) => all.Find(other) is null ? map(value, all) : [];

    public static bool IsTrue(string value) => value is "1" or "t" or "T" or "true" or "TRUE" or "True";

    public static bool IsFalse(string value) => value is "0" or "f" or "F" or "false" or "FALSE" or "False";

    public static string[] Split(string value, string separator = ",") =>
        value.Split(separator, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Reads the lines of a file, except for blank lines and comments.</summary>
    public static IEnumerable<string> ReadEntries(string path) =>
        File.ReadLines(path).Select(line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#');

    /// <summary>Parses a non-negative number, multiplies it by a factor and caps the product.</summary>
    public static long ParseNumber(string value, long max, long factor = 1) =>
        decimal.TryParse(value.Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            ? (long)Math.Min(Math.Min(number, max) * factor, max)
            : throw new FormatException($"'{value}' is not a valid number.");

    public static string Format(long number) => number.ToString(CultureInfo.InvariantCulture);
}
