using Millrace.Hosting.Configuration;
using Millrace.Init;

namespace Millrace.Move;

/// <summary>Decides which of a server's settings the region gets. A setting moves unless it is listed.</summary>
internal sealed class MovedSettings(Dictionary<string, string?> settings)
{
    // The region's description determines these settings and sections, or they depend on the machine.
    private static readonly string[] Local =
    [
        "Storage:Kind", "Storage:Files", "Storage:S3:Endpoint", "Storage:S3:Bucket", "Ledger:Kind", "Ledger:Sqlite",
        "Ledger:Dynamo:Endpoint", "Ledger:Dynamo:Table", "Queue", "Identity", "Service:Folder", "Billing:WorkFolder",
        "Metering:Folder", "Metering:Recorder", "Metering:Region", "Pictures:Cache:Folder", "Telemetry:MetricsUrls",
        "Edge:Internal", "Edge:Admission", "Edge:Dispatch:Name", "Worker:Edges", "Worker:Leases:Name",
        "Worker:Pool:Kernels", "Worker:Pool:Spares", "Worker:Pool:TotalMemoryBytesMax", "Worker:Pool:KernelPath",
        "Worker:Pool:Sandbox", "Management:Urls", "Management:Callers:SecretFile", "Management:Callers:OwnerFile",
        "Management:Store:File", "Management:Store:SealFile", "Management:Store:Postgres",
        "Management:Store:PasswordFile",
    ];

    private static readonly string[] PathEndings = ["Folder", "Directory", "Path", "File", "Files:#"];

    /// <summary>The settings for the region's roles.</summary>
    public List<RoleSetting> Moved =>
    [
        .. Given.Select(setting => (Key: Translate(setting.Key), setting.Value)).Where(setting => Moves(setting.Key))
            .Select(setting => RoleFiles.CreateJson(setting.Key, setting.Value)),
    ];

    private IEnumerable<KeyValuePair<string, string?>> Given => settings
        .Where(setting => setting.Value is not null && !IsComment(setting.Key))
        .OrderBy(setting => setting.Key, StringComparer.OrdinalIgnoreCase);

    /// <summary>Names each local file or directory for which the region has no setting of its own.</summary>
    public IEnumerable<string> FindObstacles(TargetRegion region) =>
        from setting in Given
        where Moves(setting.Key) && IsPath(setting.Key) && setting.Value!.Length > 0 && !region.Overrides(setting.Key)
        select $"{setting.Key}: '{setting.Value}' is on this machine, and cannot be moved. Put it on the region's "
            + $"hosts, and set its path there in '{region.GetPath("settings/all.json")}'. To do without it, set null.";

    public IEnumerable<string> GetNotes()
    {
        yield return $"the server's settings are in {OwnSettings.DirectoryName}/{OwnSettings.Server}.json";
        if (Given.Select(setting => setting.Key).Where(key => !Moves(Translate(key))).ToList() is { Count: > 0 } left)
            yield return $"these settings concern the server's machine, and are not moved: {string.Join(", ", left)}";
    }

    private static bool IsComment(string key) => key.Split(':').Any(name => name is ['_' or '/' or '$', ..]);

    private static string Translate(string key) => IsUnder(key, "Ledger:Sqlite:Keep") ? "Ledger:Dynamo:Keep" : key;

    private static bool Moves(string key) =>
        KnownSettings.Find(key) is not null && !Local.Any(section => IsUnder(key, section));

    private static bool IsUnder(string key, string section) =>
        (key + ":").StartsWith(section + ":", StringComparison.OrdinalIgnoreCase);

    private static bool IsPath(string key) => KnownSettings.Find(key)!.Key is var known and not "Edge:Health:Path"
        && PathEndings.Any(ending => known.EndsWith(ending, StringComparison.Ordinal));
}
