using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Kernel.Typefaces;

/// <summary>
/// Lets the renderers read fonts inside the sandbox. They open font files by path whenever a thread needs a new face or
/// size, so their calls are redirected to the files that <see cref="InstalledFonts"/> already holds. The sandbox itself
/// is unchanged, and still denies every system call that opens a file. The renderers do not notice if fonts are
/// installed or removed later.
/// </summary>
internal static unsafe partial class FontAccess
{
    private const int NotPermitted = 1;
    private const int AccessModeMask = 3;
    private const int ProtectRead = 1;
    private const int MapPrivate = 2;

    private static readonly ConcurrentDictionary<SafeFileHandle, (nint Start, nuint Length)> Mappings = new();

    /// <summary>Redirects the file functions of libvips and PDFium. Call this after both have been warmed up.</summary>
    /// <param name="hasPdfium">Whether PDFium works. A broken library must not be loaded again.</param>
    public static void Redirect(bool hasPdfium)
    {
        var open = (nint)(delegate* unmanaged<nint, int, int>)&Open;
        var openStream = (nint)(delegate* unmanaged<nint, byte*, nint>)&OpenStream;
        var getStatus = (nint)(delegate* unmanaged<int>)&GetStatus;
        var functions = new Dictionary<string, nint>
        {
            ["open"] = open,
            ["open64"] = open,
            ["fopen"] = openStream,
            ["fopen64"] = openStream,
            ["access"] = (nint)(delegate* unmanaged<nint, int>)&CheckAccess,
            ["stat"] = getStatus,
            ["stat64"] = getStatus,
            ["__xstat64"] = getStatus,
        };
        Redirect("libvips.so.42", typeof(NetVips.Image).Assembly, functions);
        if (hasPdfium) Redirect("pdfium", typeof(FontAccess).Assembly, functions);
    }

    private static void Redirect(string library, Assembly user, Dictionary<string, nint> functions)
    {
        if (ImportTable.Replace(NativeLibrary.Load(library, user, null), functions) == 0)
        {
            throw new InvalidOperationException(
                $"{library} imports no function that opens files, so fonts would fail.");
        }
    }

    // FreeType and HarfBuzz map the file, so it does not matter that duplicates of a descriptor share one offset.
    [UnmanagedCallersOnly]
    private static int Open(nint path, int flags) =>
        (flags & AccessModeMask) == 0 && Find(path) is { } font ? dup((int)font.DangerousGetHandle()) : Deny(-1);

    // A stream needs its own position, so it reads from a mapping of the file.
    [UnmanagedCallersOnly]
    private static nint OpenStream(nint path, byte* mode)
    {
        var letters = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(mode);
        if (letters.ContainsAny("wa+"u8) || Find(path) is not { } font) return Deny(0);
        var (start, length) = Mappings.GetOrAdd(font, Map);
        return start == -1 ? Deny(0) : fmemopen(start, length, mode);
    }

    [UnmanagedCallersOnly]
    private static int CheckAccess(nint path) => Find(path) is null ? Deny(-1) : 0;

    // Fontconfig looks for changed directories every 30 seconds. If it saw one, it would discard its index, and the
    // sandbox would leave the new index empty.
    [UnmanagedCallersOnly]
    private static int GetStatus() => Deny(-1);

    private static (nint Start, nuint Length) Map(SafeFileHandle font)
    {
        var length = (nuint)RandomAccess.GetLength(font);
        return (mmap(0, length, ProtectRead, MapPrivate, (int)font.DangerousGetHandle(), 0), length);
    }

    private static SafeFileHandle? Find(nint path) => InstalledFonts.Find(Marshal.PtrToStringUTF8(path) ?? "");

    private static int Deny(int result)
    {
        Marshal.SetLastSystemError(NotPermitted);
        return result;
    }

    [LibraryImport("libc")]
    private static partial int dup(int descriptor);

    [LibraryImport("libc")]
    private static partial nint mmap(
        nint address, nuint length, int protection, int flags, int descriptor, long offset);

    [LibraryImport("libc")]
    private static partial nint fmemopen(nint buffer, nuint length, byte* mode);
}
