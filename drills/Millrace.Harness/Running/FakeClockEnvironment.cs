using System.Globalization;

namespace Millrace.Harness.Running;

/// <summary>
/// Creates the environment variables that give a process a fake wall clock. The monotonic clock keeps its pace.
/// </summary>
internal static class FakeClockEnvironment
{
    private const string Missing =
        "libfaketime is missing. Run as root: apt-get update && apt-get install -y --no-install-recommends libfaketime";

    /// <summary>The path of version 0.9.8 from conda-forge, if ./dev demo region has installed it.</summary>
    private static string? CondaLibrary => Environment.GetEnvironmentVariable("MILLRACE_TEST_LIBFAKETIME");

    /// <summary>Sets the clock to the given time when the process starts.</summary>
    /// <exception cref="FileNotFoundException">libfaketime is not installed.</exception>
    public static Dictionary<string, string> At(DateTimeOffset at) =>
        Create(at.UtcDateTime.ToString("'@'yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture));

    /// <summary>Shifts the clock by an offset, which may be negative.</summary>
    /// <exception cref="FileNotFoundException">libfaketime is not installed.</exception>
    public static Dictionary<string, string> Ahead(TimeSpan offset) =>
        Create(string.Create(CultureInfo.InvariantCulture, $"{offset.TotalSeconds:+0;-0}"));

    private static Dictionary<string, string> Create(string faketime) => new()
    {
        ["LD_PRELOAD"] = CondaLibrary ?? Library(),
        ["TZ"] = "UTC",
        ["FAKETIME"] = faketime,
        ["DONT_FAKE_MONOTONIC"] = "1",

        // In version 0.9.8, timed waits return immediately unless the monotonic clock is shifted too.
        ["FAKETIME_DONT_FAKE_MONOTONIC"] = CondaLibrary is null ? "1" : "0",

        // This libfaketime workaround targets another C library. It makes .NET's timed waits return immediately, so
        // that the threads spin.
        ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0",
    };

    private static string Library() =>
        Directory.EnumerateDirectories("/usr/lib", "*-linux-gnu")
            .Select(folder => Path.Combine(folder, "faketime", "libfaketimeMT.so.1"))
            .FirstOrDefault(File.Exists) ?? throw new FileNotFoundException(Missing);
}
