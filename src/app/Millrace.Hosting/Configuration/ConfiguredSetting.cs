using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.Configuration.Json;
using Millrace.Hosting.Imgproxy;

namespace Millrace.Hosting.Configuration;

/// <summary>A configured setting and its origin.</summary>
/// <param name="Key">The setting name, with sections separated by colons.</param>
/// <param name="Value">The value, or null for an empty section.</param>
/// <param name="Origin">A human-readable description of where the setting was configured.</param>
/// <param name="IsForUs">
/// Whether the source is a Millrace settings file, in which every key is expected to be a known setting.
/// </param>
internal sealed record ConfiguredSetting(string Key, string? Value, string Origin, bool IsForUs)
{
    /// <summary>The <see cref="Origin"/> of the settings that a command has set.</summary>
    public const string CommandLine = "the command line";

    /// <summary>Whether the setting comes from imgproxy's variables or defaults.</summary>
    public bool IsFromImgproxy => Origin is ImgproxyVariables.Origin or ImgproxyDefaults.Origin;

    /// <summary>
    /// Returns all configured settings in ascending order of precedence, so the last entry for a key is the effective
    /// one.
    /// </summary>
    public static IReadOnlyList<ConfiguredSetting> Read(IConfiguration configuration) =>
        [.. ((IConfigurationRoot)configuration).Providers.SelectMany(ReadProvider)];

    private static IEnumerable<ConfiguredSetting> ReadProvider(IConfigurationProvider provider)
    {
        var (isForUs, origin) = provider switch
        {
            JsonConfigurationProvider { Source: SettingsFile file } => (true, _ => file.FullPath),
            JsonConfigurationProvider json => (false, _ => json.Source.Path ?? "a file"),
            EnvironmentVariablesConfigurationProvider => (false, DescribeVariable),
            ImgproxySettings translated => (false, _ => translated.Origin),
            _ => (false, (Func<string, string>)(_ => CommandLine)),
        };
        return GetKeys(provider, null).Select(key => new ConfiguredSetting(
            key, provider.TryGet(key, out var value) ? value : null, origin(key), isForUs));
    }

    private static string DescribeVariable(string key) =>
        "the environment variable " + key.Replace(":", "__", StringComparison.Ordinal);

    private static IEnumerable<string> GetKeys(IConfigurationProvider provider, string? parent)
    {
        foreach (var name in provider.GetChildKeys([], parent).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            var key = parent is null ? name : ConfigurationPath.Combine(parent, name);
            if (provider.TryGet(key, out _)) yield return key;
            foreach (var below in GetKeys(provider, key)) yield return below;
        }
    }
}
