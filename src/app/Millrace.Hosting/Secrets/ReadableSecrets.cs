using System.Runtime.InteropServices;

namespace Millrace.Hosting.Secrets;

/// <summary>
/// Warns of files with secrets that every user of the machine can read, and tells the command that repairs it. They are
/// taken all the same: what ran with them goes on.
/// </summary>
internal static partial class ReadableSecrets
{
    private const UnixFileMode Everybody = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;
    private const int ToWrite = 2;
    private const int ReadOnly = 30;

    // The names of settings whose value is such a file, wherever they stand.
    private static readonly string[] Names =
    [
        "SecretFile", "SecretPath", "OwnerFile", "PasswordFile", "SealFile", "ClientKeyFile", "CertificateKey",
    ];

    // Lists of such files.
    private static readonly string[] ListNames = ["SecretFiles"];

    public static void Warn(ILogger log, IEnumerable<KeyValuePair<string, string?>> settings)
    {
        foreach (var path in Find(settings)) LogReadable(log, path);
    }

    /// <summary>Says the same of one file on stderr: for commands, which keep no log.</summary>
    public static void Warn(string path)
    {
        if (!IsOpen(path)) return;
        Console.Error.WriteLine(
            $"millrace: '{path}' has a secret, and every user of this machine can read it: chmod 600 '{path}'");
    }

    /// <summary>Their paths.</summary>
    /// <param name="settings">All of them, by their keys.</param>
    public static IReadOnlyList<string> Find(IEnumerable<KeyValuePair<string, string?>> settings) =>
    [
        .. settings.Where(setting => IsSecret(setting.Key)).Select(setting => setting.Value)
            .OfType<string>().Distinct(StringComparer.Ordinal).Where(IsOpen),
    ];

    private static bool IsSecret(string key)
    {
        var parts = key.Split(':');
        return Names.Contains(parts[^1], StringComparer.OrdinalIgnoreCase)
            || (parts.Length > 1 && ListNames.Contains(parts[^2], StringComparer.OrdinalIgnoreCase));
    }

    // What an orchestrator mounts read-only, as Kubernetes does with 0444, nobody but the container's own users sees,
    // and no command changes.
    private static bool IsOpen(string path) => !OperatingSystem.IsWindows() && File.Exists(path)
        && (File.GetUnixFileMode(TargetOf(path)) & Everybody) != 0 && !IsReadOnly(path);

    private static string TargetOf(string path) =>
        File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;

    private static bool IsReadOnly(string path) =>
        Access(path, ToWrite) != 0 && Marshal.GetLastPInvokeError() == ReadOnly;

    [LoggerMessage(1070, LogLevel.Warning,
        "'{Path}' has a secret, and every user of this machine can read it: chmod 600 '{Path}'")]
    private static partial void LogReadable(ILogger log, string path);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
