namespace Millrace.Hosting.Roles;

/// <summary>
/// Warns where a variable of the environment and the file of settings disagree. The variable holds; in release 0.1 the
/// file did, so an upgrade may change what an installation does.
/// </summary>
internal static partial class OverruledSettings
{
    /// <summary>Logs each, without its values, which may be secret.</summary>
    /// <param name="log">Of the process.</param>
    /// <param name="given">What goes first at the end.</param>
    public static void Warn(ILogger log, IReadOnlyList<GivenSetting> given)
    {
        var holding = new Dictionary<string, GivenSetting>(StringComparer.OrdinalIgnoreCase);
        foreach (var setting in given) holding[setting.Key] = setting;
        foreach (var inFile in given.Where(setting => setting.IsForUs))
        {
            if (holding[inFile.Key] is { IsVariable: true } variable && variable.Value != inFile.Value)
                LogOverruled(log, inFile.Key, variable.Origin, inFile.Origin);
        }
    }

    [LoggerMessage(1080, LogLevel.Warning,
        "{Setting}: {Variable} holds, and not what {File} says; in release 0.1 the file did. Take one of the two away")]
    private static partial void LogOverruled(ILogger log, string setting, string variable, string file);
}
