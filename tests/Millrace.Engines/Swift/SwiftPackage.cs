namespace Millrace.Engines.Swift;

/// <summary>
/// Locates OpenStack Swift 2.38 or later. Older versions return 501 for create-only puts. <c>./dev engines</c> unpacks
/// the package; its dependencies come from the distribution's older Swift package.
/// </summary>
internal static class SwiftPackage
{
    /// <summary>The oldest version that supports create-only puts.</summary>
    public static readonly Version MinimumVersion = new(2, 38);

    private const string Memcached = "memcached";
    private const string Library = "usr/lib/python3/dist-packages";
    private const string Install = "Run as root: ./dev engines";

    /// <summary>Returns the directory to use as PYTHONPATH.</summary>
    /// <exception cref="FileNotFoundException">Swift is not installed. The message has the install command.</exception>
    public static string PythonPath()
    {
        string[] roots = [Cache("/var/cache"), Cache(UserCache()), "/"];
        var found = roots.Select(root => Path.Combine(root, Library)).FirstOrDefault(IsNewEnough);
        return found
            ?? throw new FileNotFoundException($"OpenStack Swift {MinimumVersion} or later is missing. {Install}");
    }

    /// <summary>Returns the path of memcached, which the Swift proxy requires.</summary>
    /// <exception cref="FileNotFoundException">The package is missing. The message has the install command.</exception>
    public static string MemcachedProgram() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Append("/usr/bin").Append("/usr/local/bin")
            .Select(folder => Path.Combine(folder, Memcached)).FirstOrDefault(File.Exists)
        ?? throw new FileNotFoundException($"memcached is missing. {Install}");

    private static string Cache(string folder) => Path.Combine(folder, "millrace", "swift");

    public static string UserCache() => Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } set
        ? set
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");

    private static bool IsNewEnough(string library) => Directory.Exists(library)
        && Directory.EnumerateDirectories(library, "swift-*.*-info").Any(info => Version(info) >= MinimumVersion);

    // Parses a directory name such as swift-2.38.2.egg-info.
    private static Version? Version(string info)
    {
        var text = Path.GetFileNameWithoutExtension(info)["swift-".Length..];
        return System.Version.TryParse(text, out var version) ? version : null;
    }
}
