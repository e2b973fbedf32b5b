using System.Text.Json;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// How a data directory's server was last started, so that <c>millrace move</c> finds all of its settings. The record
/// has no secrets. The property names are stored.
/// </summary>
/// <param name="SettingsFile">The path in <c>--settings</c>, or null.</param>
/// <param name="Options">The settings from the command line that concern URLs, and the ID of the site's tenant.</param>
/// <param name="Variables">The names of the settings that came from the environment.</param>
internal sealed record StartRecord(
    bool IsOpen, string? SettingsFile, Dictionary<string, string?> Options, IReadOnlyList<string> Variables)
{
    public const string FileName = "start.json";

    /// <summary>Returns the record, or null if no server of this version has started in the directory.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static StartRecord? Read(string data)
    {
        var path = Path.Combine(data, FileName);
        try
        {
            return AtomicFile.Read(path) is { } text
                ? JsonSerializer.Deserialize<StartRecord>(text, JsonSerializerOptions.Strict)
                : null;
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{path}' is damaged. Restart the server, which writes it.", exception);
        }
    }

    /// <summary>Records a start.</summary>
    /// <param name="site">The ID of the site's tenant, or null.</param>
    public static void Write(ServeArguments arguments, IConfiguration settings, string? site)
    {
        Dictionary<string, string?> options = [];
        arguments.AddUrlSettings(options);
        if (site is not null) options[UrlRules.SiteSetting] = site;

        // A default that the server has set appears in every source, and so also in the command line.
        var given = ConfiguredSetting.Read(settings).Where(each => !each.IsForUs && each.Value is not null)
            .ToLookup(each => each.Origin == ConfiguredSetting.CommandLine, each => each.Key);
        var variables = given[false].Except(given[true], StringComparer.OrdinalIgnoreCase)
            .Where(key => KnownSettings.Find(key) is not null);
        var record = new StartRecord(arguments.Open, arguments.SettingsFile?.FullName, options, [.. variables]);
        var (path, text) = (Path.Combine(arguments.Data.FullName, FileName), JsonSerializer.Serialize(record));
        if (AtomicFile.Read(path) == text) return;

        // On a full disk, no record is better than an outdated one.
        File.Delete(path);
        DataStoreCheck.WriteUnlessFull(path, text);
    }
}
