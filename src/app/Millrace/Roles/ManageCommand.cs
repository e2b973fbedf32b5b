using System.CommandLine;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Roles;

namespace Millrace.Roles;

/// <summary>
/// The <c>millrace manage</c> command, which runs the control plane. Images are still served while it is down.
/// </summary>
internal static class ManageCommand
{
    private static readonly Option<string> Urls = RoleOptions.Urls(
        "Semicolon-separated URLs on which the management API listens. Operators, tenants and edges use this API. "
        + "HTTPS requires a certificate.",
        "http://127.0.0.1:9300");

    private static readonly Option<string> Database = new("--database")
    {
        Description = "Path of a SQLite file, or a PostgreSQL connection string (Host=…;Database=…). SQLite supports a "
            + "single instance; PostgreSQL supports any number of replicas.",
        Required = true,
    };

    private static readonly Option<FileInfo?> PasswordFile = new("--password-file")
    {
        Description = "File that contains the PostgreSQL password on its first line. Default: the password in the "
            + "PGPASSWORD environment variable.",
    };

    private static readonly Option<FileInfo?> SealFile = new("--seal-file")
    {
        Description = "File that contains the encryption key for secrets in the database. The file is created if it "
            + "does not exist. All replicas must use the same key. Default: the SQLite file path with .seal appended.",
    };

    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File that contains a secret with which edges and webhook senders of any region can read "
            + "tenants, API keys and secrets from this service. Workers must not have this secret. Without this "
            + "option, only the feed credentials of regions are accepted.",
    };

    private static readonly Option<bool> ResetToken = new("--reset-token")
    {
        Description = "Generate a new access token for the initial administrator (the first owner), print it and exit. "
            + "The previous token is revoked.",
    };

    private static readonly Option<string?> MetricsUrls = RoleOptions.MetricsUrls();
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();
    private static readonly Option<string> Log = RoleOptions.Log();

    public static Command Create()
    {
        var command = new Command("manage", "Runs the management service for tenants, API keys and plans.")
        {
            Urls, MetricsUrls, Database, PasswordFile, SealFile, SecretFile, ResetToken, SettingsFile, Log,
        };
        command.SetAction((parsed, cancellationToken) => RoleHost.GuardAsync(
            () => ManagementRole.RunAsync(ReadArguments(parsed), parsed.GetValue(ResetToken), cancellationToken)));
        return command;
    }

    private static RoleArguments ReadArguments(ParseResult parsed) => new(
        parsed.GetRequiredValue(Urls), parsed.GetValue(SettingsFile), FromCommandLine(parsed),
        parsed.GetRequiredValue(Log) == "json");

    private static Dictionary<string, string?> FromCommandLine(ParseResult parsed)
    {
        var settings = new Dictionary<string, string?>();
        var database = parsed.GetRequiredValue(Database);
        // A connection string always contains an equals sign. A database file path is assumed not to.
        if (database.Contains('=', StringComparison.Ordinal))
        {
            settings["Management:Store:Postgres"] = database;
        }
        else
        {
            settings["Management:Store:File"] = Path.GetFullPath(database);
            settings["Management:Store:SealFile"] = Path.GetFullPath(database) + ".seal";
            settings["Service:Folder"] = Path.GetDirectoryName(Path.GetFullPath(database));
        }
        if (parsed.GetValue(MetricsUrls) is { } metrics) settings[Settings.MetricsSetting] = metrics;
        if (parsed.GetValue(PasswordFile) is { } password)
            settings["Management:Store:PasswordFile"] = password.FullName;
        if (parsed.GetValue(SealFile) is { } seal) settings["Management:Store:SealFile"] = seal.FullName;
        if (parsed.GetValue(SecretFile) is { } secret) settings["Management:Callers:SecretFile"] = secret.FullName;
        return settings;
    }
}
