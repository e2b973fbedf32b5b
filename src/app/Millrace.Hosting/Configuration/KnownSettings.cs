using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using Millrace.Billing.Archive;
using Millrace.Imaging.Text;
using Millrace.Storage.Files;
using Millrace.Storage.S3;

namespace Millrace.Hosting.Configuration;

/// <summary>
/// The catalog of all settings of all roles, derived from the options classes. Roles can share one settings file, so
/// each role must also recognize the settings of the others.
/// </summary>
internal static class KnownSettings
{
    /// <summary>The placeholder for a list index in a key.</summary>
    public const string IndexPlaceholder = "#";

    // The archive and the shared originals have their own stores, which use the same options records as the main one.
    private static readonly (string Section, Type Options)[] Sections =
    [
        .. OptionsDiscovery.FindAll(),
        ("Archive:Store:Files", typeof(FileObjectStoreOptions)), ("Archive:Store:S3", typeof(S3ObjectStoreOptions)),
        ("Storage:Originals:S3", typeof(S3ObjectStoreOptions)),
    ];

    // Settings that are read directly, because they determine which options classes are registered.
    private static readonly KnownSetting[] Standalone =
    [
        OneOf("Storage:Kind", "s3", "files"), OneOf("Archive:Store:Kind", "s3", "files"),
        OneOf("Ledger:Kind", "dynamo", "sqlite"), new("Metering:Enabled", typeof(bool), true, []),
        new("Billing:PlanFile", typeof(string), null, []),
    ];

    private static readonly Dictionary<string, KnownSetting> ByKey = Sections
        .SelectMany(section => Describe(section.Section, section.Options)).Concat(Standalone)
        .ToDictionary(setting => setting.Key, StringComparer.OrdinalIgnoreCase);

    /// <summary>The sections whose options records have rules besides the attributes of their properties.</summary>
    public static IEnumerable<(string Section, Type Options)> SectionsWithRules =>
        Sections.Where(section => section.Options.IsAssignableTo(typeof(IValidatableObject)));

    /// <summary>All known settings, sorted by key.</summary>
    public static IReadOnlyList<KnownSetting> All { get; } =
        [.. ByKey.Values.OrderBy(setting => setting.Key, StringComparer.Ordinal)];

    /// <summary>Returns the setting for a key, or null if the key is unknown.</summary>
    public static KnownSetting? Find(string key) => ByKey.GetValueOrDefault(NormalizeKey(key));

    /// <summary>
    /// Determines whether a key starts with a Millrace section name, even if the rest of the key is misspelled.
    /// </summary>
    public static bool IsInKnownSection(string key) =>
        key.Contains(':', StringComparison.Ordinal) && IsSection(key.Split(':')[0]);

    /// <summary>Determines whether a key is a section that contains known settings.</summary>
    public static bool IsSection(string key)
    {
        var begin = NormalizeKey(key) + ":";
        return ByKey.Keys.Any(known => known.StartsWith(begin, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the known key that is most similar to a misspelled key, or null if none is similar.</summary>
    public static string? FindNearest(string wrong) =>
        CorrectSegments(wrong.Split(':')) ?? NearestName.Find(wrong, ByKey.Keys);

    // Corrects each segment separately, so that a long common prefix does not dominate the similarity score.
    private static string? CorrectSegments(IEnumerable<string> wrong)
    {
        var right = "";
        foreach (var part in wrong)
        {
            var next = GetChildNames(right);
            var known = next.Contains(IndexPlaceholder) && IsIndex(part) ? part : NearestName.Find(part, next);
            if (known is null) return null;
            right = right.Length == 0 ? known : $"{right}:{known}";
        }
        return Find(right) is null ? null : right;
    }

    private static HashSet<string> GetChildNames(string key)
    {
        var begin = key.Length == 0 ? "" : NormalizeKey(key) + ":";
        return [.. ByKey.Keys.Where(known => known.StartsWith(begin, StringComparison.OrdinalIgnoreCase))
            .Select(known => known[begin.Length..].Split(':')[0])];
    }

    private static string NormalizeKey(string key) =>
        string.Join(':', key.Split(':').Select(part => IsIndex(part) ? IndexPlaceholder : part));

    private static bool IsIndex(string part) =>
        int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static KnownSetting OneOf(string key, string one, string other) => new(key, typeof(string), null,
    [
        new RegularExpressionAttribute($"(?i){one}|{other}") { ErrorMessage = $"{{0}} must be {one} or {other}" },
    ]);

    private static IEnumerable<KnownSetting> Describe(string section, Type options)
    {
        var defaults = Activator.CreateInstance(options);

        // Only processes that archive usage read the Archive sections, although those sections use the same options
        // classes as the main store.
        var reader = section.StartsWith("Archive:", StringComparison.Ordinal) ? typeof(ArchiveOptions) : options;
        return options.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.SetMethod is { IsPublic: true })
            .SelectMany(property => Describe($"{section}:{property.Name}", property, property.GetValue(defaults)))
            .Select(setting => setting with { Reader = reader });
    }

    private static IEnumerable<KnownSetting> Describe(string key, PropertyInfo property, object? value)
    {
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        if (type.IsClass && IsOwn(type)) return Describe(key, type);
        if (type == typeof(string) || !type.IsAssignableTo(typeof(IEnumerable)))
        {
            var needsValue = type.IsValueType && type == property.PropertyType;
            ValidationAttribute[] rules = [.. property.GetCustomAttributes<ValidationAttribute>()];
            return [new(key, type, value, rules) { NeedsValue = needsValue }];
        }
        var item = type.GetGenericArguments()[0];
        return IsOwn(item)
            ? Describe($"{key}:{IndexPlaceholder}", item)
            : [new($"{key}:{IndexPlaceholder}", item, null, [])];
    }

    private static bool IsOwn(Type type) => type.Namespace!.StartsWith(nameof(Millrace), StringComparison.Ordinal);
}

/// <summary>The definition of a setting.</summary>
/// <param name="Key">
/// The setting name, with <see cref="KnownSettings.IndexPlaceholder"/> in place of a list index.
/// </param>
/// <param name="Type">The type of the value, with any nullable wrapper removed.</param>
/// <param name="Default">The default value, or null if there is none.</param>
/// <param name="Rules">The validation rules for the value.</param>
internal sealed record KnownSetting(
    string Key, Type Type, object? Default, IReadOnlyList<ValidationAttribute> Rules)
{
    /// <summary>
    /// The options class whose registration shows that a process reads this setting, or null if any process can read
    /// the setting.
    /// </summary>
    public Type? Reader { get; init; }

    /// <summary>Whether an empty string is invalid.</summary>
    public bool NeedsValue { get; init; }
}
