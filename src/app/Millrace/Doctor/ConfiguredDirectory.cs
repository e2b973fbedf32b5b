namespace Millrace.Doctor;

/// <summary>A directory that the settings name, and to which Millrace writes.</summary>
/// <param name="Name">The directory's label in findings.</param>
/// <param name="Roles">The commands that write to the directory.</param>
internal sealed record ConfiguredDirectory(string Name, string Path, IReadOnlyList<string> Roles)
{
    public static IReadOnlyList<ConfiguredDirectory> FindAll(IConfiguration settings)
    {
        ConfiguredDirectory[] all =
        [
            Read("usage", "Metering:Folder", "serve", "edge", "worker"),
            Read("identity", "Identity:Folder", "edge", "webhooks"),
            Read("billing", "Billing:WorkFolder", "bill", "manage"),
            Read("objects", "Storage:Files:Folder", "serve", "edge", "worker", "webhooks", "manage", "bill"),
            Read("queue", "Queue:Sqlite:Folder", "serve"),
            Read("ledger", "Ledger:Sqlite:Folder", "serve", "edge"),
            Read("cache", "Pictures:Cache:Folder", "serve", "edge"),
        ];
        return [.. all.Where(directory => directory.Path.Length > 0)];

        ConfiguredDirectory Read(string name, string setting, params string[] roles) =>
            new(name, settings[setting] ?? "", roles);
    }
}
