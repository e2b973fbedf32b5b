using System.Runtime.InteropServices;
using Millrace.Kernel.Sandbox;

namespace Millrace.Kernel.Typefaces;

/// <summary>
/// Gives fontconfig a directory for its index. The bundled version cannot read the distribution's index, so without
/// this directory every kernel of an unprivileged user would parse all fonts at startup.
/// </summary>
internal static partial class FontCache
{
    private const int CurrentDirectory = -100;
    private const int DoNotFollowLinks = 0x100;
    private const uint TypeModeAndOwner = 0xB;
    private const int StatusBytes = 256;
    private const int OwnerOffset = 20;
    private const int ModeOffset = 28;
    private const ushort DirectoryType = 0x4000;
    private const ushort OwnerOnly = 0x1C0;

    /// <summary>
    /// Selects a private directory in <c>/tmp</c>. If there is none, fontconfig keeps its index in memory, which only
    /// makes the startup slower.
    /// </summary>
    public static void Configure()
    {
        var user = Posix.geteuid();
        var path = FormattableString.Invariant($"/tmp/millrace-fonts-{user}");
        _ = mkdir(path, OwnerOnly);

        // Fontconfig trusts its index, so a directory that another user could have prepared must not be used.
        Span<byte> status = stackalloc byte[StatusBytes];
        var isPrivate = statx(CurrentDirectory, path, DoNotFollowLinks, TypeModeAndOwner, status) == 0
            && MemoryMarshal.Read<uint>(status[OwnerOffset..]) == user
            && MemoryMarshal.Read<ushort>(status[ModeOffset..]) == (DirectoryType | OwnerOnly);
        if (isPrivate) _ = setenv("XDG_CACHE_HOME", path, overwrite: 1);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mkdir(string path, uint mode);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, Span<byte> status);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setenv(string name, string value, int overwrite);
}
