using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Hosting.Roles;

namespace Millrace.Config;

/// <summary>Settings as lines for people: name, value, origin. What is secret is not in them.</summary>
internal static partial class SettingsTable
{
    private const string Hidden = "***";

    /// <summary>A line for each setting, by name.</summary>
    /// <param name="given">What goes first at the end.</param>
    /// <param name="withDefaults">Whether those that nobody has set are told too.</param>
    public static IReadOnlyList<string> Of(IReadOnlyList<GivenSetting> given, bool withDefaults)
    {
        var lines = new SortedDictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var known in KnownSettings.All.Where(known => withDefaults && !IsList(known)))
            lines[known.Key] = $"{known.Key} = {Text(known.Default)} (default)";
        foreach (var setting in given.Where(setting => setting.Value is not null && IsTold(setting)))
            lines[setting.Key] = $"{setting.Key} = {Plain(setting.Key, setting.Value!)} ({setting.Origin})";
        return [.. lines.Values];
    }

    private static bool IsTold(GivenSetting setting) =>
        setting.IsForUs || KnownSettings.Find(setting.Key) is not null || KnownSettings.IsOurs(setting.Key);

    private static bool IsList(KnownSetting known) => known.Key.Contains(KnownSettings.Place, StringComparison.Ordinal);

    private static string Text(object? value) => value switch
    {
        null or "" => "none",
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => value.ToString()!,
    };

    /// <summary>A value without what is secret in it.</summary>
    public static string Plain(string key, string value)
    {
        if (SecretKey().IsMatch(key)) return Hidden;
        var plain = PasswordInText().Replace(value, "$1" + Hidden);
        return UserInAddress().Replace(QueryOfAddress().Replace(plain, "$1?" + Hidden), "://" + Hidden + "@");
    }

    // A name that ends so has the secret itself; one that ends with File or Path says where it is.
    [GeneratedRegex(
        "(secret|secrets|password|token|headers|apikey|sourcekey|signingpairs:[0-9]+:(key|salt))(:[0-9]+)?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex SecretKey();

    [GeneratedRegex("((?:password|pwd)\\s*=\\s*)(?:\"[^\"]*\"|'[^']*'|[^;]*)", RegexOptions.IgnoreCase)]
    private static partial Regex PasswordInText();

    [GeneratedRegex("://[^/@]*@")]
    private static partial Regex UserInAddress();

    [GeneratedRegex("^([a-z]+://[^?]*)\\?.*$", RegexOptions.IgnoreCase)]
    private static partial Regex QueryOfAddress();
}
