using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Storage.Files;

/// <summary>
/// Linux system calls that .NET does not expose. Paths are relative to an open directory, so a symbolic link cannot
/// redirect them.
/// </summary>
internal static partial class Posix
{
    public const int NotPermitted = 1;
    public const int NoEntry = 2;
    public const int WouldBlock = 11;
    public const int Denied = 13;
    public const int Exists = 17;
    public const int NotDirectory = 20;
    public const int NoSpace = 28;
    public const int ReadOnlySystem = 30;
    public const int Loop = 40;
    public const int NoQuota = 122;

    /// <summary>A non-blocking shared lock.</summary>
    public const int LockShared = 1 | LockNoWait;

    /// <summary>A non-blocking exclusive lock.</summary>
    public const int LockExclusive = 2 | LockNoWait;

    private const int LockNoWait = 4;
    private const int CloseOnExec = 0x80000;
    private const int NonBlocking = 0x800;
    private const int SetStatusFlags = 4;
    private const int WriteOnly = 1;
    private const int Create = 0x40;
    private const int Exclusive = 0x80;

    // O_DIRECTORY and O_NOFOLLOW have different values on Arm64 and x64.
    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture is Architecture.Arm64;
    private static readonly int DirectoryFlag = IsArm ? 0x4000 : 0x10000;
    private static readonly int NoFollow = IsArm ? 0x8000 : 0x20000;

    /// <summary>Flags for opening a directory without following a symbolic link.</summary>
    public static int ReadDirectory => DirectoryFlag | NoFollow | CloseOnExec;

    /// <summary>
    /// Flags for opening a file without following a symbolic link, and without blocking if the file is a named pipe.
    /// </summary>
    public static int ReadFile => NoFollow | CloseOnExec | NonBlocking;

    /// <summary>Flags for creating a file that must not already exist.</summary>
    public static int NewFile => WriteOnly | Create | Exclusive | NoFollow | CloseOnExec;

    /// <summary>Clears O_NONBLOCK, with which <see cref="RandomAccess"/> ignores offsets. Returns success.</summary>
    public static bool TrySetBlocking(SafeFileHandle file) => Control(file, SetStatusFlags, 0) == 0;

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial SafeFileHandle Open(SafeFileHandle folder, string name, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "mkdirat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int MakeDirectory(SafeFileHandle folder, string name, uint mode);

    [LibraryImport("libc", EntryPoint = "unlinkat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Remove(SafeFileHandle folder, string name, int flags);

    [LibraryImport("libc", EntryPoint = "renameat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Rename(SafeFileHandle fromFolder, string fromName, SafeFileHandle folder, string name);

    /// <summary>
    /// Takes an advisory lock, which is held until the file is closed or the process exits. Fails if a conflicting lock
    /// is held.
    /// </summary>
    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    public static partial int Lock(SafeFileHandle file, int kind);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, int argument);
}
