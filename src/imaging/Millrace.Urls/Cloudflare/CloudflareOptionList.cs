namespace Millrace.Urls.Cloudflare;

/// <summary>Splits lists such as <c>width=300,fit=(mode=cover,upscale=generate)</c>.</summary>
internal static class CloudflareOptionList
{
    /// <summary>
    /// Returns the items, split at the commas outside parentheses. Empty items are skipped. The value is null if the
    /// item has no equals sign.
    /// </summary>
    public static IEnumerable<(string Name, string? Value)> Split(string text)
    {
        var (start, depth) = (0, 0);
        for (var at = 0; at <= text.Length; at++)
        {
            if (at < text.Length && (text[at] != ',' || depth > 0))
            {
                depth += text[at] switch { '(' => 1, ')' => -1, _ => 0 };
                continue;
            }
            var parts = text[start..at].Split('=', 2, StringSplitOptions.TrimEntries);
            if (parts is not [""]) yield return (parts[0], parts.ElementAtOrDefault(1));
            start = at + 1;
        }
    }

    /// <summary>Returns a setting from a value in parentheses, or null if the value has no such setting.</summary>
    public static string? FindSetting(string value, params string[] names) => value is ['(', .. var settings, ')']
        ? Split(settings).Where(setting => names.Contains(setting.Name) && setting.Value is not "")
            .Select(setting => setting.Value ?? "").LastOrDefault()
        : null;
}
