using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Roles;

namespace Millrace.Doctor;

/// <summary>
/// The <c>millrace doctor</c> command, which checks a deployment's dependencies, before startup or while it runs, and
/// reports problems with suggested fixes.
/// </summary>
internal static class DoctorCommand
{
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a server on this machine (serve --data).",
    };

    private static readonly Option<string?> Brokers = new("--brokers")
    {
        Description = "URLs of all RabbitMQ nodes, separated by semicolons. The nodes and their queues are checked.",
    };

    private static readonly Option<string?> Management = new("--management")
    {
        Description = "Comma-separated URLs of the management service. If a secret file is given, the command also "
            + "checks that tenants and API keys can be read from the management service.",
    };

    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File that contains the secret shared by the region's edges and workers. The command warns if "
            + "the management service accepts this secret.",
    };

    private static readonly Option<FileInfo?> FeedSecretFile = new("--feed-secret-file")
    {
        Description = "File that contains the secret with which edges and webhook senders read tenants and API keys. "
            + "Default: --secret-file.",
    };

    private static readonly Option<string?> Members = new("--members")
    {
        Description = "Comma-separated URLs of running Millrace processes to check. For workers, webhook senders and "
            + "the management and billing services, use the health URL.",
    };

    private static readonly Option<string?> Urls = new("--urls")
    {
        Description = "Listen URLs, separated by semicolons. The command checks that each address and port is "
            + "available.",
    };

    private static readonly Option<bool> Scan = new("--scan")
    {
        Description = "Also verify the local databases, and compare every original and trash entry with its hash.",
    };

    public static Command Create()
    {
        var command = new Command(
            "doctor", "Checks stores, queues, disks, clocks, the sandbox and running processes, and reports problems.")
        {
            SettingsFile, Data, Brokers, Management, SecretFile, FeedSecretFile, Members, Urls, Scan,
        };
        command.SetAction((parsed, cancellationToken) => RoleHost.GuardAsync(
            () => RunAsync(parsed, cancellationToken)));
        return command;
    }

    private static DoctorArguments ReadArguments(ParseResult parsed) => new()
    {
        SettingsPath = parsed.GetValue(SettingsFile)?.FullName,
        Data = parsed.GetValue(Data)?.FullName,
        Brokers = parsed.GetValue(Brokers),
        Management = parsed.GetValue(Management),
        SecretPath = parsed.GetValue(SecretFile)?.FullName,
        FeedSecretPath = (parsed.GetValue(FeedSecretFile) ?? parsed.GetValue(SecretFile))?.FullName,
        Members = parsed.GetValue(Members),
        Urls = parsed.GetValue(Urls),
        Scans = parsed.GetValue(Scan),
    };

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var arguments = ReadArguments(parsed);
        if (arguments.Data is { } data && !Directory.Exists(data))
            return RoleHost.Fail($"--data: The directory '{data}' does not exist.");
        if (arguments.ParseMemberUrls() is not { } members)
            return RoleHost.Fail("--members, --management: Each URL must be http://host:port or https://host:port.");
        var worst = Grade.Well;
        await foreach (var finding in new DiagnosticRun(arguments, members).RunAsync(cancellationToken))
        {
            Console.Out.WriteLine($"{GetStatusLabel(finding.Grade)} {finding.Part}: {finding.Text}");
            if (finding.Grade > worst) worst = finding.Grade;
        }
        return worst == Grade.Bad ? ExitCode.Failed : ExitCode.Done;
    }

    private static string GetStatusLabel(Grade grade) => grade switch
    {
        Grade.Well => "ok  ",
        Grade.Poor => "POOR",
        _ => "BAD ",
    };
}

/// <summary>The command-line arguments of <c>millrace doctor</c>. Options that are not given are null.</summary>
internal sealed record DoctorArguments
{
    /// <summary>The path of the JSON settings file.</summary>
    public string? SettingsPath { get; init; }

    /// <summary>The data directory of a local server.</summary>
    public string? Data { get; init; }

    /// <summary>The RabbitMQ node URLs, separated by semicolons.</summary>
    public string? Brokers { get; init; }

    /// <summary>The management URLs, separated by commas.</summary>
    public string? Management { get; init; }

    /// <summary>The path of the file that contains the region's shared secret.</summary>
    public string? SecretPath { get; init; }

    /// <summary>The path of the file that contains the secret for the identity feed.</summary>
    public string? FeedSecretPath { get; init; }

    /// <summary>The URLs of running processes, separated by commas.</summary>
    public string? Members { get; init; }

    /// <summary>The listen URLs to check, separated by semicolons.</summary>
    public string? Urls { get; init; }

    /// <summary>Whether to verify all stored originals.</summary>
    public bool Scans { get; init; }

    /// <summary>
    /// Returns the URLs of all processes to check, including management, or null if any URL is invalid.
    /// </summary>
    public IReadOnlyList<Uri>? ParseMemberUrls()
    {
        var addresses = new List<Uri>();
        foreach (var text in SplitList(Members).Concat(SplitList(Management)))
        {
            if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https"))
                return null;
            addresses.Add(address);
        }
        return addresses;
    }

    /// <summary>Splits a comma-separated list.</summary>
    public static IReadOnlyList<string> SplitList(string? text) =>
        text?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
}
