using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>Loads a shared library that the operator may have installed.</summary>
internal static partial class SystemLibrary
{
    private const int Lazy = 1;

    private static readonly Dictionary<string, nint> Bound = [];

    /// <summary>Makes the imports from a name refer to a loaded library, whose file name varies by version.</summary>
    public static void Bind(string name, nint library)
    {
        if (Bound.Count == 0)
        {
            NativeLibrary.SetDllImportResolver(
                typeof(SystemLibrary).Assembly, (requested, _, _) => Bound.GetValueOrDefault(requested));
        }
        Bound[name] = library;
    }

    /// <summary>Loads the first usable file. Returns 0 if none of the files is installed.</summary>
    /// <exception cref="DllNotFoundException">
    /// No file is usable, and one is installed but corrupt or lacks a dependency.
    /// </exception>
    public static nint Load(params IEnumerable<string> names)
    {
        // The runtime resolves an import at its first call, which clears the error of the dynamic linker.
        // NativeLibrary.Load therefore loses the cause of its first failure.
        _ = dlerror();
        string? problem = null;
        foreach (var name in names)
        {
            if (dlopen(name, Lazy) is not 0 and var library) return library;
            var cause = Marshal.PtrToStringUTF8(dlerror())!;
            if (!cause.Contains(name + ": cannot open shared object file", StringComparison.Ordinal)) problem ??= cause;
        }
        return problem is null ? 0 : throw new DllNotFoundException(problem);
    }

    /// <summary>Verifies that a library's version is supported.</summary>
    /// <param name="tooNew">The first version whose interface may be incompatible.</param>
    /// <exception cref="NotSupportedException">The version is outside the range.</exception>
    public static void CheckVersion(Version version, Version oldest, Version tooNew)
    {
        if (version >= oldest && version < tooNew) return;
        throw new NotSupportedException(
            $"Version {version} is too {(version < oldest ? "old" : "new")}; "
            + $"install a version from {oldest} and below {tooNew}.");
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint dlopen(string name, int flags);

    [LibraryImport("libc")]
    private static partial nint dlerror();
}
