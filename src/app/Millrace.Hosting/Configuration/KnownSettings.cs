using System.Collections;
using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using Millrace.Imaging.Text;
using Millrace.Storage.Files;
using Millrace.Storage.S3;

namespace Millrace.Hosting.Configuration;

/// <summary>
/// The catalog of all settings of all roles, derived from the options classes. Roles can share one settings file, so
/// each role must also recognize the settings of the others. Each top-level section is described on its first use.
/// </summary>
internal static class KnownSettings
{
    /// <summary>The placeholder for a list index in a key.</summary>
    public const string IndexPlaceholder = "#";

    private const string ArchiveRoot = "Archive";

    // The archive and the shared originals have their own stores, which use the same options records as the main one.
    private static readonly OptionsSection[] FurtherStores =
    [
        new("Archive:Store:Files", typeof(FileObjectStoreOptions)),
        new("Archive:Store:S3", typeof(S3ObjectStoreOptions)),
        new("Storage:Originals:S3", typeof(S3ObjectStoreOptions)),
    ];

    // Settings that are read directly, because they determine which options classes are registered.
    private static readonly KnownSetting[] Standalone =
    [
        OneOf("Storage:Kind", "s3", "files"), OneOf("Archive:Store:Kind", "s3", "files"),
        OneOf("Ledger:Kind", "dynamo", "sqlite"), new("Metering:Enabled", typeof(bool), true, []),
        new("Billing:PlanFile", typeof(string), null, []),
    ];

    private static readonly ConcurrentDictionary<string, Dictionary<string, KnownSetting>> ByRoot =
        new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The sections whose options records have rules besides the attributes of their properties.</summary>
    public static IEnumerable<OptionsSection> SectionsWithRules => OptionsDiscovery.Roots.SelectMany(FindSections)
        .Where(section => section.Options.IsAssignableTo(typeof(IValidatableObject)));

    /// <summary>All known settings, sorted by key.</summary>
    public static IReadOnlyList<KnownSetting> All => field ??=
    [
        .. OptionsDiscovery.Roots.SelectMany(root => GetRelated(root).Values)
            .OrderBy(setting => setting.Key, StringComparer.Ordinal),
    ];

    private static IEnumerable<string> AllKeys => All.Select(setting => setting.Key);

    /// <summary>Returns the setting for a key, or null if the key is unknown.</summary>
    public static KnownSetting? Find(string key) => GetRelated(key).GetValueOrDefault(NormalizeKey(key));

    /// <summary>
    /// Determines whether a key starts with a Millrace section name, even if the rest of the key is misspelled.
    /// </summary>
    public static bool IsInKnownSection(string key) =>
        key.Contains(':', StringComparison.Ordinal) && IsSection(OptionsDiscovery.GetRoot(key));

    /// <summary>Determines whether a key is a section that contains known settings.</summary>
    public static bool IsSection(string key)
    {
        var begin = NormalizeKey(key) + ":";
        return GetRelated(key).Keys.Any(known => known.StartsWith(begin, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the known key that is most similar to a misspelled key, or null if none is similar.</summary>
    public static string? FindNearest(string wrong) =>
        CorrectSegments(wrong.Split(':')) ?? NearestName.Find(wrong, AllKeys);

    // Returns the settings whose keys have the same first segment as the given one.
    private static Dictionary<string, KnownSetting> GetRelated(string key)
    {
        var root = OptionsDiscovery.GetRoot(key);
        return OptionsDiscovery.Roots.Contains(root) ? ByRoot.GetOrAdd(root, DescribeRoot) : [];
    }

    private static IEnumerable<OptionsSection> FindSections(string root) =>
        OptionsDiscovery.Find(root).Concat(FurtherStores.Where(store => OptionsDiscovery.IsUnder(store.Section, root)));

    private static Dictionary<string, KnownSetting> DescribeRoot(string root) => FindSections(root)
        .SelectMany(section => Describe(section.Section, section.Options))
        .Concat(Standalone.Where(setting => OptionsDiscovery.IsUnder(setting.Key, root)))
        .ToDictionary(setting => setting.Key, StringComparer.OrdinalIgnoreCase);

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
        return [.. AllKeys.Where(known => known.StartsWith(begin, StringComparison.OrdinalIgnoreCase))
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
        var reader = OptionsDiscovery.IsUnder(section, ArchiveRoot)
            ? OptionsDiscovery.Find(ArchiveRoot).Single(found => found.Section == ArchiveRoot).Options
            : options;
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
