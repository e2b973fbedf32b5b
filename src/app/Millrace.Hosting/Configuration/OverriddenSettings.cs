namespace Millrace.Hosting.Configuration;

/// <summary>
/// Warns when an environment variable and the settings file specify different values. The variable takes precedence. In
/// release 0.1 the file took precedence, so an upgrade can change an installation's behavior.
/// </summary>
internal static partial class OverriddenSettings
{
    /// <summary>Logs each conflict. The values are omitted because they might be secrets.</summary>
    /// <param name="given">The configured settings, in ascending order of precedence.</param>
    public static void Warn(ILogger log, IReadOnlyList<ConfiguredSetting> given)
    {
        var holding = new Dictionary<string, ConfiguredSetting>(StringComparer.OrdinalIgnoreCase);
        foreach (var setting in given) holding[setting.Key] = setting;
        foreach (var inFile in given.Where(setting => setting.IsForUs))
        {
            if (holding[inFile.Key] is { IsVariable: true } variable && variable.Value != inFile.Value)
                LogOverruled(log, inFile.Key, variable.Origin, inFile.Origin);
        }
    }

    [LoggerMessage(1080, LogLevel.Warning,
        "{Setting}: {Variable} overrides the value in {File}. In release 0.1 the file took precedence. "
        + "Remove one of the two values")]
    private static partial void LogOverruled(ILogger log, string setting, string variable, string file);
}
