using Microsoft.Extensions.Options;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Settings that only other roles read. One file may be given to all roles: what is out of range for one of them stops
/// that one, and is a warning to the others.
/// </summary>
internal static partial class OtherRolesSettings
{
    /// <summary>Tells settings that this process may read from those that it does not.</summary>
    /// <param name="services">Of this process, with all its options.</param>
    public static Func<GivenSetting, bool> ReadBy(IServiceCollection services)
    {
        var read = services.Select(service => service.ServiceType)
            .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IConfigureOptions<>))
            .Select(type => type.GenericTypeArguments[0]).ToHashSet();
        return setting => KnownSettings.Find(setting.Key)?.Reader is not { } reader || read.Contains(reader);
    }

    /// <summary>Logs each whose value cannot be used.</summary>
    /// <param name="log">Of the process.</param>
    /// <param name="given">What goes first at the end.</param>
    /// <param name="services">Of the process.</param>
    public static void Warn(ILogger log, IReadOnlyList<GivenSetting> given, IServiceCollection services)
    {
        foreach (var sentence in Unusable(given, services)) LogUnusable(log, sentence);
    }

    /// <summary>A sentence for each whose value cannot be used.</summary>
    public static IEnumerable<string> Unusable(IReadOnlyList<GivenSetting> given, IServiceCollection services)
    {
        var isOurs = ReadBy(services);
        return SettingsCheck.Unusable(given.Where(setting => !isOurs(setting))).Values;
    }

    [LoggerMessage(1081, LogLevel.Warning,
        "{Sentence} This process does not read it; the role that does will not start")]
    private static partial void LogUnusable(ILogger log, string sentence);
}
