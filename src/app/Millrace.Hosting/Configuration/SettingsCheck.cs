using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.RegularExpressions;
using Millrace.Configuration;
using Millrace.Imaging.Text;
using Millrace.Queue.Rabbit;

namespace Millrace.Hosting.Configuration;

/// <summary>
/// Finds configured settings that are unknown, of the wrong type or out of range, regardless of which role reads them.
/// </summary>
internal static partial class SettingsCheck
{
    private const string Prefix = "MILLRACE_";
    private const int LengthDifferenceMax = 2;
    private const string FieldPrefix = "The field ";

    // Settings that belong to ASP.NET Core and are not validated here.
    private static readonly string[] Framework =
    [
        "Kestrel", "Logging", "AllowedHosts", "urls", "http_ports", "https_ports", "environment", "applicationName",
        "contentRoot", "webroot", "shutdownTimeoutSeconds", "Metrics", "https_port", "detailedErrors",
        "forwardedHeaders_enabled", "preferHostingUrls", "suppressStatusMessages", "captureStartupErrors",
    ];

    private static readonly string[] FrameworkPrefixes = ["OTEL_", "ASPNETCORE_", "DOTNET_"];

    private static readonly string[] Variables =
    [
        .. new[]
        {
            RabbitQueueOptions.UserVariable, RabbitQueueOptions.PasswordVariable, Settings.FaultVariable,
            "MILLRACE_MANAGEMENT", "MILLRACE_TOKEN", "MILLRACE_CA_FILE", "MILLRACE_CERT_FILE",
        }.Select(name => name[Prefix.Length..]),
    ];

    /// <summary>Returns an error message for each unknown setting.</summary>
    public static IEnumerable<string> FindUnknown(IEnumerable<ConfiguredSetting> given) => given
        .Where(IsUnknown)
        .Select(setting => $"{setting.Key} is not a known setting ({setting.Origin}).{GetSuggestion(setting.Key)}");

    /// <summary>Returns an error message for each setting with an invalid value, keyed by setting name.</summary>
    public static IReadOnlyDictionary<string, string> FindInvalid(IEnumerable<ConfiguredSetting> given)
    {
        var wrong = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var setting in given)
        {
            // Later entries take precedence, so only the last value of a key is validated.
            wrong.Remove(setting.Key);
            if (KnownSettings.Find(setting.Key) is { } known && ValidateValue(known, setting) is { } sentence)
                wrong[setting.Key] = sentence;
        }
        return wrong;
    }

    /// <summary>Returns the errors from the rules of the configured sections.</summary>
    public static IReadOnlyList<string> FindRuleViolations(IConfiguration configuration)
    {
        var violations =
            from known in KnownSettings.SectionsWithRules
            let options = (IValidatableObject?)configuration.GetSection(known.Section).Read(known.Options)
            from result in options?.Validate(new ValidationContext(options)) ?? []
            select FormatFailure(result.ErrorMessage!, known.Options, known.Section);
        try
        {
            return [.. violations];
        }
        catch (InvalidOperationException unconvertible)
        {
            // The binder's message includes the setting and its value.
            return [unconvertible.Message];
        }
    }

    /// <summary>
    /// Returns an error message for each environment variable that looks like a misspelling of a known one. Other
    /// variables with the same prefix are ignored, because Kubernetes defines many of them for a service named
    /// millrace.
    /// </summary>
    public static IEnumerable<string> FindMisspelled(IEnumerable<string> variables) =>
        from variable in variables
        where variable.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
        let name = variable[Prefix.Length..]
        where !Variables.Contains(name)
        let meant = Variables.FirstOrDefault(known => IsMisspelled(name, known))
        where meant is not null
        select $"The environment variable {variable} is not recognized. Did you mean '{Prefix}{meant}'?";

    /// <summary>Rewrites an options validation message to use the setting name instead of the class name.</summary>
    public static string FormatFailure(string failure, Type options, string? section = null)
    {
        section ??= SettingsRegistration.FindSection(options);
        if (section is null) return failure;
        var named = CreateMemberPattern(options).Replace(failure, match => $"{section}:{match.Groups["member"].Value}");
        if (named.IndexOf(section, StringComparison.Ordinal) is >= 0 and var at)
            return Member().IsMatch(named[..at]) ? named[at..] : named;
        var isMember = options.GetProperty(Word().Match(failure).Value) is not null;
        return section + (isMember ? ":" : ": ") + failure;
    }

    // Compares the names word by word. A whole-string comparison would report RABBIT_URL as a misspelling of
    // RABBIT_USER, although a user's script might legitimately define RABBIT_URL.
    private static bool IsMisspelled(string name, string known)
    {
        var (words, right) = (name.Split('_'), known.Split('_'));
        return words.Length == right.Length
            && words.Zip(right).All(pair => Math.Abs(pair.First.Length - pair.Second.Length) <= LengthDifferenceMax
                && NearestName.Find(pair.First, [pair.Second]) is not null);
    }

    private static bool IsUnknown(ConfiguredSetting setting)
    {
        if (KnownSettings.Find(setting.Key) is not null || IsComment(setting.Key)) return false;
        if (string.IsNullOrEmpty(setting.Value) && KnownSettings.IsSection(setting.Key)) return false;
        return setting.IsForUs ? !IsFrameworkSetting(setting.Key) : KnownSettings.IsInKnownSection(setting.Key);
    }

    // JSON has no comment syntax, so keys such as "_comment", "//" and "$schema" are allowed and ignored.
    private static bool IsComment(string key) => key.Split(':').Any(part => part is ['_' or '/' or '$', ..]);

    private static bool IsFrameworkSetting(string key) =>
        Framework.Contains(key.Split(':')[0], StringComparer.OrdinalIgnoreCase)
        || FrameworkPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static string GetSuggestion(string key) =>
        KnownSettings.FindNearest(key) is { } near ? $" Did you mean '{near}'?" : "";

    private static string? ValidateValue(KnownSetting known, ConfiguredSetting setting)
    {
        if (setting.Value is null && known.Key.EndsWith(KnownSettings.IndexPlaceholder, StringComparison.Ordinal))
            return $"{setting.Key}: a list item cannot be null. Remove it or give it a value ({setting.Origin}).";
        if (setting.Value is null || (setting.Value.Length == 0 && !known.NeedsValue)) return null;
        if (known.Type == typeof(TimeSpan) && Durations.DescribeAmbiguity(setting.Key, setting.Value) is { } error)
            return $"{setting.Key}: {error} ({setting.Origin}).";
        if (ConvertValue(known, setting.Value) is not { } value)
            return $"{setting.Key}: '{setting.Value}' is not {DescribeType(known.Type)} ({setting.Origin}).";
        return known.Rules.FirstOrDefault(rule => !rule.IsValid(value)) is { } broken
            ? $"{FormatRuleError(broken, setting.Key)}, not '{setting.Value}' ({setting.Origin})."
            : null;
    }

    private static string FormatRuleError(ValidationAttribute rule, string key)
    {
        var sentence = rule.FormatErrorMessage(key).TrimEnd('.');
        return sentence.StartsWith(FieldPrefix, StringComparison.Ordinal) ? sentence[FieldPrefix.Length..] : sentence;
    }

    private static object? ConvertValue(KnownSetting known, string text)
    {
        if (known.Type == typeof(TimeSpan)) return Durations.Parse(known.Key, text);
        try
        {
            return TypeDescriptor.GetConverter(known.Type).ConvertFromInvariantString(text);
        }
        catch (Exception exception) when (
            exception is ArgumentException or FormatException or NotSupportedException or OverflowException)
        {
            return null;
        }
    }

    private static string DescribeType(Type type) => type switch
    {
        _ when type == typeof(bool) => "'true' or 'false'",
        _ when type == typeof(TimeSpan) => "a duration such as 30s, 24h or 00:00:30",
        _ when type.IsEnum => "one of " + string.Join(", ", Enum.GetNames(type)),
        _ when type == typeof(int) || type == typeof(long) => "an integer in the supported range",
        _ => "a number",
    };

    private static Regex CreateMemberPattern(Type options) => new(
        $@"^(?:[\w.]+: )?The (?:field )?{Regex.Escape(options.Name)}\.(?<member>[\w.:\[\]]+)(?: field)?",
        RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1));

    // Matches the property name that the validator prepends to a message that already contains the setting name.
    [GeneratedRegex(@"^\w+: $")]
    private static partial Regex Member();

    [GeneratedRegex(@"^\w+")]
    private static partial Regex Word();
}
