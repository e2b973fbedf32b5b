using Microsoft.Extensions.Configuration.Memory;

namespace Millrace.Hosting.Imgproxy;

/// <summary>
/// Translates imgproxy's environment variables to Millrace settings, so that Millrace can replace imgproxy in an
/// existing container configuration and serve the same URLs. Millrace's own settings take precedence.
/// </summary>
internal static class ImgproxyVariables
{
    /// <summary>The origin of the translated settings, for messages.</summary>
    public const string Origin = "an IMGPROXY_* environment variable";

    /// <summary>Whether IMGPROXY_LOG_FORMAT selects JSON.</summary>
    public static bool IsJsonLog => ServerVariables.IsJson(Variables.Read().Find("LOG_FORMAT"));

    /// <summary>
    /// Adds the translated settings with the lowest precedence and returns warnings, such as for unsupported variables.
    /// </summary>
    /// <exception cref="UsageException">A variable is invalid. The message names the variable.</exception>
    public static IReadOnlyList<string> AddTo(IConfigurationBuilder configuration)
    {
        var variables = Variables.Read();
        var warnings = UnsupportedVariables.Check(variables);
        configuration.Sources.Insert(0, new ImgproxySource(Translate(variables), Origin));

        // The container image sets IMGPROXY_BIND, so that variable does not indicate a migration from imgproxy.
        var isMigration = variables.Names.Any(name => name != "BIND" && ImgproxyVariable.IsKnown(name));
        if (!isMigration || variables.Find("KEY") is not null) return warnings;
        return
        [
            .. warnings,
            "IMGPROXY_KEY is not set. Unlike imgproxy, Millrace still requires signed image URLs. To allow unsigned "
                + "URLs, set Pictures__AllowUnsigned=true, use --open, or start the server with 'millrace imgproxy'.",
        ];
    }

    /// <summary>Returns the listen URL from IMGPROXY_BIND, or null if the variable is not set.</summary>
    public static string? GetListenUrl()
    {
        var variables = Variables.Read();
        return variables.Find("BIND") is { } bind ? ListenAddress.ToUrl(bind, variables.Find("NETWORK")) : null;
    }

    /// <summary>Returns the settings for the supported variables.</summary>
    /// <exception cref="UsageException">A variable is invalid. The message names the variable.</exception>
    public static Dictionary<string, string?> Translate(Variables variables)
    {
        CheckPairs(variables);
        var settings = new Dictionary<string, string?>(StringComparer.Ordinal);
        var places = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (key, text) in ImgproxyVariable.All.SelectMany(variable => Map(variable, variables)))
            Set(settings, places, key, text);
        return settings;
    }

    private static List<(string Key, string Value)> Map(ImgproxyVariable variable, Variables variables)
    {
        try
        {
            return variables.Find(variable.Name) is { } value ? [.. variable.Map(value, variables)] : [];
        }
        catch (FormatException exception)
        {
            throw new UsageException($"{Variables.Prefix}{variable.Name}: {exception.Message}", exception);
        }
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

    // A key that is set but has no entries must not be mistaken for no key, which can allow unsigned URLs.
    private static void CheckPairs(Variables variables)
    {
        var (keys, salts) = (Count("KEY"), Count("SALT"));
        if (keys != salts || keys == 0)
            throw new UsageException("IMGPROXY_KEY and IMGPROXY_SALT must have the same number of values.");

        int? Count(string name) => variables.Find(name) is { } value ? VariableMaps.Split(value).Length : null;
    }
}

/// <summary>A configuration source for the settings translated from imgproxy variables.</summary>
internal sealed class ImgproxySource(IEnumerable<KeyValuePair<string, string?>> settings, string origin)
    : IConfigurationSource
{
    public IConfigurationProvider Build(IConfigurationBuilder builder) =>
        new ImgproxySettings(new MemoryConfigurationSource { InitialData = settings }, origin);
}

/// <summary>A distinct provider type, so that these settings can be distinguished from command-line settings.</summary>
internal sealed class ImgproxySettings(MemoryConfigurationSource source, string origin)
    : MemoryConfigurationProvider(source)
{
    /// <summary>Where the settings come from, for messages.</summary>
    public string Origin => origin;
}
