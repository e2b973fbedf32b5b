using System.Security.Cryptography;
using Millrace.Management;

namespace Millrace.Hosting.Roles;

/// <summary>Composes management, for its own role and for a server that has it in the same process.</summary>
internal static class ManagementHost
{
    /// <summary>All that management consists of.</summary>
    /// <param name="urls">Where it listens, separated by semicolons.</param>
    /// <param name="settingsPaths">Files of JSON with settings; of two that name one, the later one holds.</param>
    /// <param name="settings">Those of the command line, which go first.</param>
    /// <param name="jsonLog">Form of the log.</param>
    public static WebApplicationBuilder Compose(
        string urls, IEnumerable<string> settingsPaths, Dictionary<string, string?> settings, bool jsonLog)
    {
        var builder = Settings.Builder();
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
