using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.Configuration.Json;
using Millrace.Hosting.Imgproxy;

namespace Millrace.Hosting.Roles;

/// <summary>A setting as somebody has given it.</summary>
/// <param name="Key">Its name, divided by colons.</param>
/// <param name="Value">Null: an empty section.</param>
/// <param name="Origin">Where it stands, for people.</param>
/// <param name="IsForUs">Whether all that stands there is meant for this program.</param>
internal sealed record GivenSetting(string Key, string? Value, string Origin, bool IsForUs)
{
    /// <summary>Whether a variable of the environment gives it.</summary>
    public bool IsVariable => Origin == VariableOf(Key);

    /// <summary>All that is given, what goes first at the end: of one key, the last one holds.</summary>
    public static IReadOnlyList<GivenSetting> Read(IConfiguration configuration) =>
        [.. ((IConfigurationRoot)configuration).Providers.SelectMany(Of)];

    private static IEnumerable<GivenSetting> Of(IConfigurationProvider provider)
    {
        var (isForUs, origin) = provider switch
        {
            JsonConfigurationProvider { Source: SettingsFile file } => (true, _ => file.FullPath),
            JsonConfigurationProvider json => (false, _ => json.Source.Path ?? "a file"),
            EnvironmentVariablesConfigurationProvider => (false, VariableOf),
            ImgproxySettings => (false, _ => "a variable that begins with IMGPROXY_"),
            _ => (false, (Func<string, string>)(_ => "the command line")),
        };
        return Keys(provider, null).Select(key => new GivenSetting(
            key, provider.TryGet(key, out var value) ? value : null, origin(key), isForUs));
    }

    private static string VariableOf(string key) =>
        "the environment variable " + key.Replace(":", "__", StringComparison.Ordinal);

    private static IEnumerable<string> Keys(IConfigurationProvider provider, string? parent)
    {
        foreach (var name in provider.GetChildKeys([], parent).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            var key = parent is null ? name : ConfigurationPath.Combine(parent, name);
            if (provider.TryGet(key, out _)) yield return key;
            foreach (var below in Keys(provider, key)) yield return below;
        }
    }
}

/// <summary>A file of settings for this program alone.</summary>
internal sealed class SettingsFile : JsonConfigurationSource
{
    /// <summary>Where it is.</summary>
    public required string FullPath { get; init; }
}
