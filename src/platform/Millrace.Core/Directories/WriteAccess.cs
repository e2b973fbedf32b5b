using System.Runtime.InteropServices;

namespace Millrace.Core.Directories;

/// <summary>Explains why this process cannot write to a directory, and how to fix it.</summary>
public static partial class WriteAccess
{
    private const int WorkingDirectory = -100;
    private const int WriteAndSearch = 3;
    private const int UseEffectiveUser = 0x200;
    private const int NotFound = 2;
    private const int Denied = 13;
    private const int ReadOnlyFileSystem = 30;

    /// <summary>
    /// Returns an error message if permissions or a read-only mount prevent writing to a directory or creating it.
    /// Other failures are left to the operation that they affect.
    /// </summary>
    public static string? FindError(string directory)
    {
        if (!OperatingSystem.IsLinux()) return null;
        var path = Path.GetFullPath(directory);
        return Probe(path) switch
        {
            Denied => $"'{path}' is not writable. {GetOwnerRemedy(path)}",
            ReadOnlyFileSystem => $"'{path}' is on a read-only file system. In a container, mount a writable volume "
                + $"there. Under systemd: {GetUnitRemedy(path, "UNIT")}",
            _ => null,
        };
    }

    /// <summary>Throws the message of <see cref="FindError"/>, if there is one.</summary>
    /// <param name="setting">The setting or option that names the directory.</param>
    /// <exception cref="IOException">The directory is not writable.</exception>
    public static void Require(string setting, string directory)
    {
        if (FindError(directory) is { } error) throw new IOException($"{setting}: {error}");
    }

    /// <summary>Returns the instruction that gives this process's user a directory and its files.</summary>
    public static string GetOwnerRemedy(string path)
    {
        var user = geteuid();
        return $"Millrace runs as user ID {user}. Run as root: mkdir -p '{path}' && chown -R {user} '{path}' "
            + "(in a container, use the directory's path on the host).";
    }

    /// <summary>Returns the instruction that lets a systemd unit write to a directory.</summary>
    public static string GetUnitRemedy(string path, string unit) =>
        $"Create the directory, run 'systemctl edit {unit}', and add ReadWritePaths={path} under [Service].";

    private static int Probe(string path)
    {
        if (faccessat(WorkingDirectory, path, WriteAndSearch, UseEffectiveUser) == 0) return 0;
        var error = Marshal.GetLastPInvokeError();
        if (error == NotFound && Path.GetDirectoryName(path) is { } parent) return Probe(parent);
        return File.Exists(path) ? 0 : error;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int faccessat(int directory, string path, int mode, int flags);

    [LibraryImport("libc")]
    private static partial uint geteuid();
}
