using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.RegularExpressions;
using Millrace.Imaging.Text;
using Millrace.Queue.Rabbit;

namespace Millrace.Hosting.Roles;

/// <summary>
/// What is wrong with given settings, by their names: those that nobody reads, and those whose value is of another kind
/// or out of range, whichever role they are for.
/// </summary>
internal static partial class SettingsCheck
{
    private const string Prefix = "MILLRACE_";
    private const int LengthsApartMax = 2;
    private const string FieldWords = "The field ";

    // What the framework reads; its own sections are not ours to check.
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
            "MILLRACE_MANAGEMENT", "MILLRACE_TOKEN",
        }.Select(name => name[Prefix.Length..]),
    ];

    /// <summary>A sentence for each setting that nobody reads.</summary>
    public static IEnumerable<string> Unknown(IEnumerable<GivenSetting> given) => given
        .Where(IsUnknown)
        .Select(setting => $"{setting.Key} is no setting ({setting.Origin}).{Hint(setting.Key)}");

    /// <summary>A sentence for each setting whose value cannot be used, by its key.</summary>
    public static IReadOnlyDictionary<string, string> Unusable(IEnumerable<GivenSetting> given)
    {
        var wrong = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var setting in given)
        {
            // What goes first comes last: only that is used.
            wrong.Remove(setting.Key);
            if (KnownSettings.Find(setting.Key) is { } known && Judge(known, setting) is { } sentence)
                wrong[setting.Key] = sentence;
        }
        return wrong;
    }

    /// <summary>
    /// A sentence for each variable that is nearly one that is read. Others with the same beginning belong to somebody
    /// else: Kubernetes makes a dozen for a service of that name.
    /// </summary>
    public static IEnumerable<string> Misspelt(IEnumerable<string> variables) =>
        from variable in variables
        where variable.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
        let name = variable[Prefix.Length..]
        where !Variables.Contains(name)
        let meant = Variables.FirstOrDefault(known => IsMisspelt(name, known))
        where meant is not null
        select $"The environment variable {variable} is read by nobody. Did you mean '{Prefix}{meant}'?";

    /// <summary>What a class of options says of itself, with the settings' names in place of the class's.</summary>
    public static string Named(string failure, Type options)
    {
        if (KnownSettings.SectionOf(options) is not { } section) return failure;
        var named = OfMember(options).Replace(failure, match => $"{section}:{match.Groups["member"].Value}");
        if (named.IndexOf(section, StringComparison.Ordinal) is >= 0 and var at)
            return Member().IsMatch(named[..at]) ? named[at..] : named;
        var isMember = options.GetProperty(Word().Match(failure).Value) is not null;
        return section + (isMember ? ":" : ": ") + failure;
    }

    // Word by word: RABBIT_URL is near RABBIT_USER as a whole, and a name that somebody's own script may well have.
    private static bool IsMisspelt(string name, string known)
    {
        var (words, right) = (name.Split('_'), known.Split('_'));
        return words.Length == right.Length
            && words.Zip(right).All(pair => Math.Abs(pair.First.Length - pair.Second.Length) <= LengthsApartMax
                && NearestName.Find(pair.First, [pair.Second]) is not null);
    }

    private static bool IsUnknown(GivenSetting setting)
    {
        if (KnownSettings.Find(setting.Key) is not null || IsNote(setting.Key)) return false;
        if (string.IsNullOrEmpty(setting.Value) && KnownSettings.IsBegun(setting.Key)) return false;
        return setting.IsForUs ? !IsFrameworks(setting.Key) : KnownSettings.IsOurs(setting.Key);
    }

    // JSON has no comments of its own: "_comment", "//" and "$schema" are for people and editors.
    private static bool IsNote(string key) => key.Split(':').Any(part => part is ['_' or '/' or '$', ..]);

    private static bool IsFrameworks(string key) =>
        Framework.Contains(key.Split(':')[0], StringComparer.OrdinalIgnoreCase)
        || FrameworkPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static string Hint(string key) => KnownSettings.Nearest(key) is { } near ? $" Did you mean '{near}'?" : "";

    // As the binder does it: an empty text leaves what is not a text at its default.
    private static string? Judge(KnownSetting known, GivenSetting setting)
    {
        if (string.IsNullOrEmpty(setting.Value)) return null;
        if (ValueOf(known.Type, setting.Value) is not { } value)
            return $"{setting.Key}: '{setting.Value}' is no {KindOf(known.Type)} ({setting.Origin}).";
        return known.Rules.FirstOrDefault(rule => !rule.IsValid(value)) is { } broken
            ? $"{Sentence(broken, setting.Key)}, not '{setting.Value}' ({setting.Origin})."
            : null;
    }

    private static string Sentence(ValidationAttribute rule, string key)
    {
        var sentence = rule.FormatErrorMessage(key).TrimEnd('.');
        return sentence.StartsWith(FieldWords, StringComparison.Ordinal) ? sentence[FieldWords.Length..] : sentence;
    }

    private static object? ValueOf(Type type, string text)
    {
        try
        {
            return TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text);
        }
        catch (Exception exception) when (
            exception is ArgumentException or FormatException or NotSupportedException or OverflowException)
        {
            return null;
        }
    }

    private static string KindOf(Type type) => type switch
    {
        _ when type == typeof(bool) => "'true' or 'false'",
        _ when type == typeof(TimeSpan) => "time such as 00:00:30",
        _ when type.IsEnum => "word of: " + string.Join(", ", Enum.GetNames(type)),
        _ when type == typeof(int) || type == typeof(long) => "whole number that it can hold",
        _ => "number",
    };

    private static Regex OfMember(Type options) => new(
        $@"^(?:[\w.]+: )?The (?:field )?{Regex.Escape(options.Name)}\.(?<member>[\w.:\[\]]+)(?: field)?",
        RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1));

    // The validator puts the property's name before a message that has the setting's.
    [GeneratedRegex(@"^\w+: $")]
    private static partial Regex Member();

    [GeneratedRegex(@"^\w+")]
    private static partial Regex Word();
}
