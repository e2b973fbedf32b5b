using System.Runtime.InteropServices;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Disables crash dumps, which would write the keys, secrets and customer images in a role's memory to disk.
/// </summary>
internal static partial class MemoryDumps
{
    private const int ResourceCore = 4;
    private const int PrSetDumpable = 4;

    // These variables make the .NET runtime write its own dump on a crash, regardless of the operating system's limits.
    private static readonly string[] Switches = ["DOTNET_DbgEnableMiniDump", "COMPlus_DbgEnableMiniDump"];

    /// <summary>
    /// Disables core dumps and prevents other processes of the same user from reading this process's memory.
    /// </summary>
    /// <exception cref="UsageException">Dumps cannot be disabled. The message describes the fix.</exception>
    public static void Disable()
    {
        if (Array.Find(Switches, IsOn) is { } found)
        {
            throw new UsageException(
                $"{found} is set, so a crash would write keys and images to a dump file. Unset it for this process.");
        }
        if (!OperatingSystem.IsLinux()) return;
        var none = default(ResourceLimit);
        if (setrlimit(ResourceCore, in none) != 0 || prctl(PrSetDumpable, 0, 0, 0, 0) != 0)
        {
            throw new UsageException(
                "Core dumps could not be disabled. Allow the setrlimit and prctl system calls for this process.");
        }
    }

    private static bool IsOn(string name) => Environment.GetEnvironmentVariable(name) is { } text and not ("" or "0");

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setrlimit(int resource, in ResourceLimit limit);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nuint argument2, nuint argument3, nuint argument4, nuint argument5);

    [StructLayout(LayoutKind.Sequential)]
    private struct ResourceLimit
    {
        public ulong Soft;
        public ulong Hard;
    }
}
