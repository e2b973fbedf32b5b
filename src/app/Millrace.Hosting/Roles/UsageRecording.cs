using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Millrace.Core.Usage;
using Millrace.Edge.Http.Health;
using Millrace.Metering;

namespace Millrace.Hosting.Roles;

/// <summary>Adds usage metering to a role unless <c>Metering:Enabled</c> is false.</summary>
internal static partial class UsageRecording
{
    private const string EnabledSetting = "Metering:Enabled";
    private const string RecorderSetting = "Metering:Recorder";
    private const string FolderSetting = "Metering:Folder";
    private const int NameLengthMax = 64;

    private const string NoStoreMessage =
        "Usage metering requires an object store. Set Storage and Metering:Folder (see docs/reference/settings.md), "
        + "or set Metering:Enabled to false if you do not need billing.";

    /// <summary>
    /// Registers metering. Validation fails if no object store is configured. Call this before adding the services that
    /// record usage, so that metering stops after them.
    /// </summary>
    /// <param name="builder">A builder whose configuration is fully loaded.</param>
    /// <param name="role">The prefix of the recorder name.</param>
    /// <param name="name">The process name, or null to use the host name.</param>
    public static void Add(WebApplicationBuilder builder, string role, string? name)
    {
        if (!builder.Configuration.GetValue(EnabledSetting, defaultValue: true))
        {
            builder.Services.AddSingleton<IUsageRecorder, DisabledUsageRecorder>();
            return;
        }
        if (!ObjectStores.IsConfigured(builder.Configuration))
            builder.Services.AddOptions<MeteringOptions>().Validate(_ => false, NoStoreMessage);
        if (string.IsNullOrEmpty(builder.Configuration[RecorderSetting]))
            builder.Configuration[RecorderSetting] = BuildRecorderName(role, name ?? Environment.MachineName);
        builder.Services.AddMetering(RandomNumberGenerator.GetInt32(int.MaxValue));
        builder.Services.AddSingleton<IReadinessCheck, RecorderReadiness>();
    }

    /// <summary>Returns the recorder's own directory, or null if none is configured.</summary>
    /// <param name="settings">The configuration after <see cref="Add"/> has been called.</param>
    public static string? GetDirectory(ConfigurationManager settings) =>
        settings[FolderSetting] is { Length: > 0 } folder && settings[RecorderSetting] is { Length: > 0 } recorder
            ? Path.Combine(folder, recorder)
            : null;

    private static string BuildRecorderName(string role, string name)
    {
        var plain = InvalidNameCharacter().Replace(name.ToLowerInvariant(), "-");
        var full = plain.StartsWith(role, StringComparison.Ordinal) ? plain : $"{role}-{plain}";
        return full.Length <= NameLengthMax ? full : full[..NameLengthMax];
    }

    [GeneratedRegex("[^a-z0-9-]")]
    private static partial Regex InvalidNameCharacter();

    private sealed class RecorderReadiness(IUsageRecorder recorder) : IReadinessCheck
    {
        public string? NotReadyReason => recorder.RejectionReason;
    }
}

/// <summary>A usage recorder that discards all records. Used when metering is disabled.</summary>
internal sealed partial class DisabledUsageRecorder : IUsageRecorder
{
    /// <summary>Logs a warning that usage is not recorded.</summary>
    public DisabledUsageRecorder(ILogger<DisabledUsageRecorder> logger) => LogOff(logger);

    public string? RejectionReason => null;

    public bool Record(UsageRecord record) => true;

    [LoggerMessage(1040, LogLevel.Warning, "Metering:Enabled is false, so usage is not recorded and cannot be billed")]
    private static partial void LogOff(ILogger logger);
}
