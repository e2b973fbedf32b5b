using System.Text.Json;
using System.Text.Json.Nodes;

namespace Millrace.Harness.Running;

/// <summary>Reads the settings files in packaging/etc, and changes only their paths and addresses.</summary>
internal static class ShippedSettings
{
    /// <summary>An edge's cache, relative to the directory that replaces /var.</summary>
    public const string EdgeCache = "lib/millrace-edge/pictures";

    /// <summary>Reads a role's settings, with its directories under /etc and /var moved.</summary>
    /// <param name="options">Names the directory with the files.</param>
    /// <param name="secrets">The directory that replaces /etc/millrace.</param>
    /// <param name="state">The directory that replaces /var.</param>
    public static JsonNode Read(RegionOptions options, string role, string secrets, string state)
    {
        var text = File.ReadAllText(Path.Combine(options.SettingsSource, role + ".json"))
            .Replace("\"/var/", $"\"{state}/", StringComparison.Ordinal)
            .Replace("\"/etc/millrace/", $"\"{secrets}/", StringComparison.Ordinal);
        return JsonNode.Parse(text, documentOptions: new() { CommentHandling = JsonCommentHandling.Skip })!;
    }

    /// <summary>Replaces the example addresses of the object store and the usage ledger.</summary>
    public static JsonNode WithStores(this JsonNode settings, RegionEngines engines)
    {
        foreach (var (name, value) in engines.BucketSettings!)
            settings["Storage"]!["S3"]![name] = value!.DeepClone();
        if (settings["Ledger"] is null) return settings;
        foreach (var (name, value) in engines.Ledger!.Settings["Dynamo"]!.AsObject())
            settings["Ledger"]!["Dynamo"]![name] = value!.DeepClone();
        return settings;
    }

    /// <summary>Writes the settings and returns the path.</summary>
    public static string Save(this JsonNode settings, string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, settings.ToJsonString());
        return path;
    }

    /// <summary>Writes a file that only its owner can read.</summary>
    public static void WriteSecret(string path, string secret)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, secret + "\n");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}
