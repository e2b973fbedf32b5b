using System.CommandLine;
using System.Globalization;

namespace Millrace.Roles;

/// <summary>Command-line options for roles that consume the management feed of tenants and keys.</summary>
internal sealed class FollowerOptions
{
    private readonly Option<string?> _management = new("--management")
    {
        Description = "Management URLs (http://host:port or https://host:port), separated by commas. Required unless "
            + "--open is given.",
    };

    private readonly Option<FileInfo?> _feedSecretFile = new("--feed-secret-file")
    {
        Description = "File that contains the secret for reading tenants and API keys from the management service, "
            + "such as the region's feed credential. Workers must not have this secret. Default: --secret-file.",
    };

    private readonly Option<DirectoryInfo?> _folder = new("--identity")
    {
        Description = "Directory for this process's snapshot of tenants and API keys. The directory is created if it "
            + "does not exist. The snapshot allows the process to start while the management service is down.",
    };

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        command.Add(_management);
        command.Add(_feedSecretFile);
        command.Add(_folder);
    }

    /// <summary>Copies the parsed option values to the role's settings.</summary>
    /// <param name="secretFile">The file with the region's shared secret, or null if none was given.</param>
    public void Write(Dictionary<string, string?> settings, ParseResult parsed, FileInfo? secretFile)
    {
        if ((parsed.GetValue(_feedSecretFile) ?? secretFile) is { } secret)
            settings["Identity:Feed:SecretFile"] = secret.FullName;
        if (parsed.GetValue(_folder) is { } folder) settings["Identity:Folder"] = folder.FullName;
        var addresses = parsed.GetValue(_management)?.Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        foreach (var (index, address) in addresses.Index())
            settings[string.Create(CultureInfo.InvariantCulture, $"Identity:Feed:Addresses:{index}")] = address;
    }
}
