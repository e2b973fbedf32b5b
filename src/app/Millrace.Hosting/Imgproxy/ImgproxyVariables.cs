using System.Collections;
using Microsoft.Extensions.Configuration.Memory;

namespace Millrace.Hosting.Imgproxy;

/// <summary>
/// Translates imgproxy's environment variables to Millrace settings, so that Millrace can replace imgproxy in an
/// existing container configuration and serve the same URLs. Millrace's own settings take precedence.
/// </summary>
internal static class ImgproxyVariables
{
    private const string Prefix = "IMGPROXY_";

    // Kubernetes defines variables with these prefixes in every container when a service named imgproxy exists.
    private static readonly string[] KubernetesPrefixes = ["SERVICE_", "PORT"];

    /// <summary>
    /// Adds the translated settings with the lowest precedence and returns warnings, such as for unsupported variables.
    /// </summary>
    /// <exception cref="InvalidDataException">A variable is invalid. The message names the variable.</exception>
    public static IReadOnlyList<string> AddTo(IConfigurationBuilder configuration)
    {
        var variables = ReadVariables();
        var settings = Translate(variables);
        configuration.Sources.Insert(0, new ImgproxySource(settings));
        return [.. GetWarnings(variables)];
    }

    /// <summary>Returns the listen URL from IMGPROXY_BIND, or null if the variable is not set.</summary>
    public static string? GetListenUrl()
    {
        var variables = ReadVariables();
        if (!variables.TryGetValue("BIND", out var bind)) return null;
        if (variables.GetValueOrDefault("NETWORK", "tcp").StartsWith("unix", StringComparison.Ordinal))
            return "http://unix:" + bind;
        return "http://" + (bind.StartsWith(':') ? "*" + bind : bind);
    }

    // Returns the variables keyed by name without the prefix. Empty variables are treated as unset.
    private static Dictionary<string, string> ReadVariables() => Environment.GetEnvironmentVariables()
        .Cast<DictionaryEntry>()
        .Select(variable => (Name: (string)variable.Key, Value: variable.Value as string ?? ""))
        .Where(variable => variable.Name.StartsWith(Prefix, StringComparison.Ordinal) && variable.Value.Length > 0)
        .ToDictionary(variable => variable.Name[Prefix.Length..], variable => variable.Value, StringComparer.Ordinal);

    private static Dictionary<string, string?> Translate(Dictionary<string, string> variables)
    {
        CheckPairs(variables);
        var settings = new Dictionary<string, string?>(StringComparer.Ordinal);
        var places = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var variable in ImgproxyVariable.All)
        {
            if (!variables.TryGetValue(variable.Name, out var value)) continue;
            foreach (var (key, text) in variable.Settings(value, variables)) Set(settings, places, key, text);
        }
        return settings;
    }

    // A '#' in the key is replaced with the next list index. Default processing options are joined into one value.
    private static void Set(
        Dictionary<string, string?> settings, Dictionary<string, int> places, string key, string text)
    {
        if (key == ImgproxyVariable.Defaults)
        {
            settings[key] = settings.TryGetValue(key, out var before) ? $"{before}/{text}" : text;
            return;
        }
        var place = places.GetValueOrDefault(key);
        places[key] = place + 1;
        settings[key.Replace("#", $"{place}", StringComparison.Ordinal)] = text;
    }

    private static void CheckPairs(Dictionary<string, string> variables)
    {
        var keys = variables.GetValueOrDefault("KEY", "").Split(',').Length;
        var salts = variables.GetValueOrDefault("SALT", "").Split(',').Length;
        if (keys != salts || variables.ContainsKey("KEY") != variables.ContainsKey("SALT"))
            throw new InvalidDataException("IMGPROXY_KEY and IMGPROXY_SALT must have the same number of values.");
    }

    private static IEnumerable<string> GetWarnings(Dictionary<string, string> variables)
    {
        var ignored = variables.Keys
            .Where(name => !ImgproxyVariable.IsKnown(name) && !KubernetesPrefixes.Any(name.StartsWith))
            .Order(StringComparer.Ordinal);
        foreach (var name in ignored)
            yield return $"{Prefix}{name} is not supported and is ignored.{ImgproxyVariable.GetHint(name)}";
        if (variables.Count > 0 && !variables.ContainsKey("KEY") && variables.Keys.Any(ImgproxyVariable.IsKnown))
        {
            yield return "IMGPROXY_KEY is not set. Unlike imgproxy, Millrace still requires signed image URLs. To "
                + "allow unsigned URLs, set Pictures__AllowUnsigned=true or use --open.";
        }
    }
}

/// <summary>A configuration source for the settings translated from imgproxy variables.</summary>
internal sealed class ImgproxySource(Dictionary<string, string?> settings) : IConfigurationSource
{
    public IConfigurationProvider Build(IConfigurationBuilder builder) =>
        new ImgproxySettings(new MemoryConfigurationSource { InitialData = settings });
}

/// <summary>A distinct provider type, so that these settings can be distinguished from command-line settings.</summary>
internal sealed class ImgproxySettings(MemoryConfigurationSource source) : MemoryConfigurationProvider(source);
