using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>Loads a shared library that the operator may have installed.</summary>
internal static class SystemLibrary
{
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
        string? problem = null;
        foreach (var name in names)
        {
            try
            {
                return NativeLibrary.Load(name);
            }
            catch (DllNotFoundException exception)
            {
                // The last line of the message is the error of the dynamic linker.
                var cause = exception.Message.Trim().Split('\n')[^1];
                if (!cause.Contains(name + ": cannot open shared object file", StringComparison.Ordinal))
                    problem ??= cause;
            }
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
}
