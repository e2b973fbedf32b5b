namespace Millrace.Primitives.Files;

/// <summary>Keeps the other users of the machine out of a directory that holds tenants' data.</summary>
public static class PrivateDirectory
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Group = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
    private const UnixFileMode Other = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>
    /// Creates a directory for its owner only, or restricts an existing one that everyone can access. One that only
    /// its group can access stays as it is, because an operator has chosen that.
    /// </summary>
    /// <returns>
    /// False if the directory remains open, because it belongs to another user, as the root of a volume can, or is
    /// shared like <c>/tmp</c>. The caller must then keep its files in private subdirectories.
    /// </returns>
    /// <exception cref="IOException">The directory cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The parent directory is not writable.</exception>
    public static bool Create(string path)
    {
        if (OperatingSystem.IsWindows()) throw new PlatformNotSupportedException();
        ChangedDirectories.CreateAndFlush(path, Owner);
        var mode = File.GetUnixFileMode(path);
        if ((mode & Other) == UnixFileMode.None) return true;
        if (mode.HasFlag(UnixFileMode.StickyBit)) return false;
        try
        {
            File.SetUnixFileMode(path, mode & ~(Group | Other));
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
