using System.Runtime.InteropServices;
using Millrace.Kernel.Typefaces;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Makes libde265 decode into cleared memory. If a slice ends early, the library reports no error and leaves the rest
/// of the picture as it was allocated, where it would show another tenant's image.
/// </summary>
internal static unsafe partial class De265Memory
{
    /// <summary>Replaces the function that allocates pictures, which also affects the calls from libheif.</summary>
    public static void ClearOnAllocation()
    {
        var library = SystemLibrary.Load("libde265.so.0");
        if (library == 0) return;
        var allocate = (nint)(delegate* unmanaged<void**, nuint, nuint, int>)&Allocate;
        ImportTable.Replace(library, new Dictionary<string, nint> { ["posix_memalign"] = allocate });
    }

    [UnmanagedCallersOnly]
    private static int Allocate(void** block, nuint alignment, nuint size)
    {
        var error = posix_memalign(block, alignment, size);
        if (error == 0) NativeMemory.Clear(*block, size);
        return error;
    }

    [LibraryImport("libc")]
    private static partial int posix_memalign(void** block, nuint alignment, nuint size);
}
