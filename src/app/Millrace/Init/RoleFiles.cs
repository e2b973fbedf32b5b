using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Millrace.Hosting;

namespace Millrace.Init;

/// <summary>Reads and writes a role's JSON settings file and its systemd environment file.</summary>
internal static partial class RoleFiles
{
    private const string OptionsVariable = "OPTIONS";

    private static readonly JsonSerializerOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };

    private static readonly JsonDocumentOptions Lenient =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Reads <c>STEM.json</c> and <c>STEM.conf</c>, either of which can be missing.</summary>
    /// <exception cref="UsageException">A file has a syntax error.</exception>
    public static IReadOnlyList<RoleSetting> Read(string stem) =>
    [
        .. File.Exists(stem + ".json") ? ReadJson(stem + ".json") : [],
        .. File.Exists(stem + ".conf") ? ReadEnvironment(stem + ".conf") : [],
    ];

    public static RoleSetting CreateJson<T>(string name, T value) =>
        new(SettingKind.Json, name, JsonSerializer.Serialize(value, Compact));

    /// <summary>Reads the variables of an environment file, and the options in its variable <c>OPTIONS</c>.</summary>
    /// <exception cref="UsageException">A line is not an assignment.</exception>
    public static IEnumerable<RoleSetting> ReadEnvironment(string path)
    {
        var lines = File.ReadAllText(path).ReplaceLineEndings("\n").Replace("\\\n", "", StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (var line in lines.Where(line => line[0] is not ('#' or ';')))
        {
            if (Assignment().Match(line) is not { Success: true, Groups: var parts })
                throw new UsageException($"{path}: The line with '{line.Split('=')[0]}' must be NAME=VALUE.");
            var (name, value) = (parts["name"].Value, parts["value"].Value);
            var settings = name == OptionsVariable ? ParseOptions(value) : [new(SettingKind.Variable, name, value)];
            foreach (var setting in settings) yield return setting;
        }
    }

    public static string FormatEnvironment(IReadOnlyList<RoleSetting> settings)
    {
        var options = settings.Where(setting => setting.Kind == SettingKind.Option)
            .Select(option => $"{option.Name} {option.Value}".TrimEnd()).ToList();
        var lines = settings.Where(setting => setting.Kind == SettingKind.Variable)
            .Select(variable => $"{variable.Name}={variable.Value}");
        if (options.Count > 0) lines = lines.Prepend($"{OptionsVariable}=\"{string.Join(" \\\n", options)}\"");
        return string.Join('\n', lines);
    }

    public static string FormatJson(IReadOnlyList<RoleSetting> settings)
    {
        var names = new JsonNodeOptions { PropertyNameCaseInsensitive = true };
        var root = new JsonObject(names);
        foreach (var setting in settings.Where(setting => setting.Kind == SettingKind.Json))
        {
            var path = setting.Name.Split(':');
            JsonNode section = root;
            foreach (var name in path[..^1]) section = section[name] ??= new JsonObject(names);
            section[path[^1]] = JsonNode.Parse(setting.Value ?? "null");
        }
        return root.ToJsonString(Indented);
    }

    // The options are written in double quotes, so the quotes inside them must be single ones.
    private static IEnumerable<RoleSetting> ParseOptions(string value)
    {
        var text = value switch
        {
            ['"', .. var inner, '"'] => inner,
            ['\'', .. var inner, '\''] => inner.Replace('"', '\''),
            _ => value,
        };
        return OptionStart().Split(text.Trim()).Where(option => option.Length > 0)
            .Select(option => option.Split([' ', '\t', '='], 2, StringSplitOptions.TrimEntries))
            .Select(parts => new RoleSetting(SettingKind.Option, parts[0], parts.ElementAtOrDefault(1) ?? ""));
    }

    private static List<RoleSetting> ReadJson(string path)
    {
        try
        {
            var root = JsonElement.Parse(File.ReadAllText(path), Lenient);
            return root.ValueKind == JsonValueKind.Object
                ? [.. Flatten(root, "")]
                : throw new UsageException($"The settings file '{path}' must contain a JSON object.");
        }
        catch (JsonException exception)
        {
            throw new UsageException($"The settings file '{path}' could not be read: {exception.Message}", exception);
        }
    }

    private static IEnumerable<RoleSetting> Flatten(JsonElement section, string prefix) =>
        section.EnumerateObject().SelectMany(property => property.Value.ValueKind switch
        {
            JsonValueKind.Object => Flatten(property.Value, $"{prefix}{property.Name}:"),
            JsonValueKind.Null => [new(SettingKind.Json, prefix + property.Name, null)],
            _ => [CreateJson(prefix + property.Name, property.Value)],
        });

    [GeneratedRegex(@"^(?<name>\w+)\s*=\s*(?<value>.*)$")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\s+(?=--)")]
    private static partial Regex OptionStart();
}
