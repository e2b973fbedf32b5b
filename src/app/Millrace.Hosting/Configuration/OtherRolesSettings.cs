using Microsoft.Extensions.Options;

namespace Millrace.Hosting.Configuration;

/// <summary>
/// Handles settings that only other roles read. Roles can share one settings file, so an invalid value prevents startup
/// only for the role that reads it. The other roles log a warning.
/// </summary>
internal static partial class OtherRolesSettings
{
    /// <summary>Returns a predicate that determines whether this process reads a setting.</summary>
    /// <param name="services">The process's services, with all options registered.</param>
    public static Func<ConfiguredSetting, bool> CreateIsReadPredicate(IServiceCollection services)
    {
        var read = services.Select(service => service.ServiceType)
            .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IConfigureOptions<>))
            .Select(type => type.GenericTypeArguments[0]).ToHashSet();
        return setting => KnownSettings.Find(setting.Key)?.Reader is not { } reader || read.Contains(reader);
    }

    /// <summary>Logs a warning for each invalid setting that belongs to another role.</summary>
    /// <param name="given">The configured settings, in ascending order of precedence.</param>
    public static void Warn(ILogger log, IReadOnlyList<ConfiguredSetting> given, IServiceCollection services)
    {
        foreach (var sentence in GetErrors(given, services)) LogUnusable(log, sentence);
    }

    /// <summary>Returns an error message for each invalid setting that belongs to another role.</summary>
    public static IEnumerable<string> GetErrors(IReadOnlyList<ConfiguredSetting> given, IServiceCollection services)
    {
        var isOurs = CreateIsReadPredicate(services);
        return SettingsCheck.FindInvalid(given.Where(setting => !isOurs(setting))).Values;
    }

    [LoggerMessage(1081, LogLevel.Warning,
        "{Sentence} This process ignores the setting, but the role that reads it will fail to start")]
    private static partial void LogUnusable(ILogger log, string sentence);
}
