using System.Reflection;
using Microsoft.Extensions.Configuration;

namespace Millrace.Configuration;

/// <summary>Binds options records. Use it instead of the framework's binder, which misreads durations.</summary>
public static class SettingsBinder
{
    /// <summary>Reads a section without validating it. Returns null if the section is empty.</summary>
    /// <exception cref="InvalidOperationException">A value has the wrong type.</exception>
    public static T? Read<T>(this IConfigurationSection section) => Normalize(section, typeof(T)).Get<T>();

    /// <inheritdoc cref="Read{T}"/>
    public static object? Read(this IConfigurationSection section, Type type) => Normalize(section, type).Get(type);

    /// <summary>Copies a section, with its <see cref="Durations"/> in the framework's format.</summary>
    internal static IConfigurationSection Normalize(IConfigurationSection section, Type type) =>
        new ConfigurationBuilder().AddInMemoryCollection(section.Exists() ? Flatten(section, type) : []).Build()
            .GetSection(section.Path);

    private static IEnumerable<KeyValuePair<string, string?>> Flatten(IConfigurationSection section, Type? type)
    {
        var value = section.Value;
        // The binder would read null as zero, which for a retention period deletes data.
        if (value is null && NeedsValue(type)) return [];
        if (value is not null && (type == typeof(TimeSpan) || type == typeof(TimeSpan?)))
            value = NormalizeDuration(section.Path, value);
        var children = section.GetChildren().SelectMany(child => Flatten(child, FindType(type, child.Key))).ToList();

        // The binder distinguishes an explicit null from a section that only has children.
        return value is null && children.Count > 0 ? children : children.Prepend(new(section.Path, value));
    }

    // The binder reports a text that is not a duration, but it would accept an ambiguous one.
    private static string NormalizeDuration(string key, string text)
    {
        if (Durations.DescribeAmbiguity(key, text) is { } error)
            throw new InvalidOperationException($"{key}: {error}.");
        return Durations.Parse(key, text)?.ToString() ?? text;
    }

    private static bool NeedsValue(Type? type) =>
        type is { IsValueType: true } && Nullable.GetUnderlyingType(type) is null;

    // Returns the type of a collection's items or of a record's property.
    private static Type? FindType(Type? parent, string name) =>
        parent?.GetElementType() ?? parent?.GenericTypeArguments.LastOrDefault() ?? parent?.GetProperty(
            name, BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase)?.PropertyType;
}
