using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Hosting.Configuration;

namespace Millrace.Config;

/// <summary>Formats settings as lines with name, value and origin. Secrets are masked.</summary>
internal static partial class SettingsTable
{
    private const string Hidden = "***";

    /// <summary>Returns one line per setting, sorted by name.</summary>
    /// <param name="given">The configured settings, in ascending order of precedence.</param>
    /// <param name="withDefaults">Whether to include settings that have not been configured.</param>
    public static IReadOnlyList<string> Format(IReadOnlyList<ConfiguredSetting> given, bool withDefaults)
    {
        var lines = new SortedDictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var known in KnownSettings.All.Where(known => withDefaults && !IsList(known)))
            lines[known.Key] = $"{known.Key} = {FormatDefault(known.Default)} (default)";
        foreach (var setting in given.Where(setting => setting.Value is not null && IsShown(setting)))
            lines[setting.Key] = $"{setting.Key} = {Redact(setting.Key, setting.Value!)} ({setting.Origin})";
        return [.. lines.Values];
    }

    private static bool IsShown(ConfiguredSetting setting) =>
        setting.IsForUs || setting.IsFromImgproxy || KnownSettings.Find(setting.Key) is not null
        || KnownSettings.IsInKnownSection(setting.Key);

    private static bool IsList(KnownSetting known) =>
        known.Key.Contains(KnownSettings.IndexPlaceholder, StringComparison.Ordinal);

    private static string FormatDefault(object? value) => value switch
    {
        null or "" => "none",
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => value.ToString()!,
    };

    /// <summary>Returns a setting's value with any secrets masked.</summary>
    public static string Redact(string key, string value)
    {
        if (SecretKey().IsMatch(key)) return Hidden;
        var plain = PasswordInText().Replace(value, "$1" + Hidden);
        return UserInAddress().Replace(QueryOfAddress().Replace(plain, "$1?" + Hidden), "://" + Hidden + "@");
    }

    // Settings with these suffixes contain the secret itself. Settings that end in File or Path contain only a path.
    [GeneratedRegex(
        "(secret|secrets|password|token|headers|apikey|sourcekey|signingpairs:[0-9]+:(key|salt))(:[0-9]+)?$"
            + "|:origins:[0-9]+:(username|headers:)|:dialects:[0-9]+:key$"
            + "|:google:key$|:azure:connectionstring$|:trustedsignatures:",
        RegexOptions.IgnoreCase)]
    private static partial Regex SecretKey();

    [GeneratedRegex("((?:password|pwd)\\s*=\\s*)(?:\"[^\"]*\"|'[^']*'|[^;]*)", RegexOptions.IgnoreCase)]
    private static partial Regex PasswordInText();

    [GeneratedRegex("://[^/@]*@")]
    private static partial Regex UserInAddress();

    [GeneratedRegex("^([a-z]+://[^?]*)\\?.*$", RegexOptions.IgnoreCase)]
    private static partial Regex QueryOfAddress();
}
