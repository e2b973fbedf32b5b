using System.Security.Cryptography;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Logging;
using Millrace.Management;

namespace Millrace.Hosting.Roles;

/// <summary>Configures the management service, both as its own role and embedded in <c>millrace serve</c>.</summary>
internal static class ManagementHost
{
    /// <summary>Creates an application builder with all management services.</summary>
    /// <param name="urls">The listen URLs, separated by semicolons.</param>
    /// <param name="settingsPaths">JSON settings files. Later files override earlier ones.</param>
    /// <param name="settings">Settings from the command line, which take precedence.</param>
    public static WebApplicationBuilder Compose(
        string urls, IEnumerable<string> settingsPaths, Dictionary<string, string?> settings, bool jsonLog)
    {
        var builder = Settings.CreateBuilder();
        foreach (var path in settingsPaths) Settings.AddFile(builder.Configuration, path);
        builder.Configuration.AddInMemoryCollection(settings);
        builder.WebHost.UseUrls(urls);
        builder.WebHost.UseKestrelHttpsConfiguration();
        ConsoleLog.Use(builder.Logging, jsonLog, LogLevel.Information);
        builder.Services.AddManagementStore();
        builder.Services.AddManagementHttp(RandomNumberGenerator.GetInt32(int.MaxValue));
        return builder;
    }
}
