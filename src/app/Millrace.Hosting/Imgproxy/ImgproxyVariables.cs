using System.Collections;
using Microsoft.Extensions.Configuration.Memory;

namespace Millrace.Hosting.Imgproxy;

/// <summary>
/// Translates the environment variables that configure imgproxy into settings of this program, so that a container
/// serves the same URLs once its image is another. Settings of our own go before them.
/// </summary>
internal static class ImgproxyVariables
{
    private const string Prefix = "IMGPROXY_";

    // What Kubernetes sets in every container beside a service of that name.
    private static readonly string[] Foreign = ["SERVICE_", "PORT"];

    /// <summary>Adds the settings below all that are there; says a sentence for each that has no effect.</summary>
    /// <exception cref="InvalidDataException">A variable cannot be used; the message names it.</exception>
    public static IReadOnlyList<string> AddTo(IConfigurationBuilder configuration)
    {
        var variables = Given();
        var settings = Translate(variables);
        configuration.Sources.Insert(0, new ImgproxySource(settings));
        return [.. Notes(variables)];
    }

    /// <summary>Where to listen, as IMGPROXY_BIND has it; null: it is not set.</summary>
    public static string? Address()
    {
        var variables = Given();
        if (!variables.TryGetValue("BIND", out var bind)) return null;
        if (variables.GetValueOrDefault("NETWORK", "tcp").StartsWith("unix", StringComparison.Ordinal))
            return "http://unix:" + bind;
        return "http://" + (bind.StartsWith(':') ? "*" + bind : bind);
    }

    // By name without the prefix; an empty one counts as not set.
    private static Dictionary<string, string> Given() => Environment.GetEnvironmentVariables()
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

    // A hash sign stands for the next place of a list. Options of URLs that come one after another hold together.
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
            throw new InvalidDataException("IMGPROXY_KEY and IMGPROXY_SALT must name as many keys as salts.");
    }

    private static IEnumerable<string> Notes(Dictionary<string, string> variables)
    {
        var ignored = variables.Keys
            .Where(name => !ImgproxyVariable.IsKnown(name) && !Foreign.Any(name.StartsWith))
            .Order(StringComparer.Ordinal);
        foreach (var name in ignored)
            yield return $"{Prefix}{name} is set and has no effect here.{ImgproxyVariable.Hint(name)}";
        if (variables.Count > 0 && !variables.ContainsKey("KEY") && variables.Keys.Any(ImgproxyVariable.IsKnown))
        {
            yield return "IMGPROXY_KEY is not set: pictures by URL need a signature here all the same, unless "
                + "Pictures__AllowUnsigned=true or --open says otherwise.";
        }
    }
}

/// <summary>The settings that variables were translated into.</summary>
internal sealed class ImgproxySource(Dictionary<string, string?> settings) : IConfigurationSource
{
    public IConfigurationProvider Build(IConfigurationBuilder builder) =>
        new ImgproxySettings(new MemoryConfigurationSource { InitialData = settings });
}

/// <summary>Tells these settings from those of the command line.</summary>
internal sealed class ImgproxySettings(MemoryConfigurationSource source) : MemoryConfigurationProvider(source);
