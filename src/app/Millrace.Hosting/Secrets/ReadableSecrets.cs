using System.Runtime.InteropServices;

namespace Millrace.Hosting.Secrets;

/// <summary>
/// Warns about secret files that all users of the machine can access, and suggests the command that fixes the
/// permissions. The files are still used.
/// </summary>
internal static partial class ReadableSecrets
{
    private const UnixFileMode OtherAccess = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;
    private const int WriteAccess = 2;
    private const int ReadOnlyFileSystemError = 30;
    private const string ContainerSecrets = "/run/secrets/";

    // Names of settings, in any section, whose value is the path of a secret file.
    private static readonly string[] Names =
    [
        "SecretFile", "SecretPath", "OwnerFile", "PasswordFile", "SealFile", "ClientKeyFile", "CertificateKey",
    ];

    // Names of settings whose value is a list of secret file paths.
    private static readonly string[] ListNames = ["SecretFiles"];

    public static void Warn(ILogger log, IEnumerable<KeyValuePair<string, string?>> settings)
    {
        foreach (var path in Find(settings)) LogReadable(log, path);
    }

    /// <summary>Prints the warning for one file to stderr. Used by commands that have no logger.</summary>
    public static void Warn(string path)
    {
        if (!IsExposed(path)) return;
        Console.Error.WriteLine(
            $"millrace: The secret file '{path}' is accessible to all users. Run: chmod 600 '{path}'");
    }

    /// <summary>Returns the paths of the secret files in the settings that all users can access.</summary>
    public static IReadOnlyList<string> Find(IEnumerable<KeyValuePair<string, string?>> settings) =>
    [
        .. settings.Where(setting => IsSecret(setting.Key)).Select(setting => setting.Value)
            .OfType<string>().Distinct(StringComparer.Ordinal).Where(IsExposed),
    ];

    private static bool IsSecret(string key)
    {
        var parts = key.Split(':');
        return Names.Contains(parts[^1], StringComparer.OrdinalIgnoreCase)
            || (parts.Length > 1 && ListNames.Contains(parts[^2], StringComparer.OrdinalIgnoreCase));
    }

    // Files on read-only mounts are exempt. Kubernetes, for example, mounts secrets with mode 0444, but only the
    // container can see them and chmod cannot change them. Compose mounts secrets with their owner on the host, so the
    // container's user can read them only if everyone can.
    private static bool IsExposed(string path) => !OperatingSystem.IsWindows() && File.Exists(path)
        && !path.StartsWith(ContainerSecrets, StringComparison.Ordinal)
        && (File.GetUnixFileMode(ResolveLink(path)) & OtherAccess) != 0 && !IsReadOnly(path);

    private static string ResolveLink(string path) =>
        File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;

    private static bool IsReadOnly(string path) =>
        Access(path, WriteAccess) != 0 && Marshal.GetLastPInvokeError() == ReadOnlyFileSystemError;

    [LoggerMessage(1070, LogLevel.Warning,
        "The secret file '{Path}' is accessible to all users. Run: chmod 600 '{Path}'")]
    private static partial void LogReadable(ILogger log, string path);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
