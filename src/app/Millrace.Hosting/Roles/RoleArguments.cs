using Millrace.Hosting.Configuration;
using Millrace.Hosting.Logging;

namespace Millrace.Hosting.Roles;

/// <summary>The command-line arguments that all roles of a region have in common.</summary>
/// <param name="Urls">The listen URLs, separated by semicolons.</param>
/// <param name="SettingsFile">The JSON settings file, or null if none was given.</param>
/// <param name="Overrides">Settings from the command line, which override the file and the environment.</param>
internal sealed record RoleArguments(
    string Urls, FileInfo? SettingsFile, Dictionary<string, string?> Overrides, bool JsonLog)
{
    /// <summary>Creates an application builder with the role's settings, listen URLs and logging.</summary>
    public WebApplicationBuilder CreateBuilder()
    {
        var builder = Settings.CreateBuilder();
        if (SettingsFile is { } file) Settings.AddFile(builder.Configuration, file.FullName);
        builder.Configuration.AddInMemoryCollection(Overrides);
        builder.WebHost.UseUrls(Urls);
        ConsoleLog.Use(builder.Logging, JsonLog, LogLevel.Information);
        return builder;
    }
}
