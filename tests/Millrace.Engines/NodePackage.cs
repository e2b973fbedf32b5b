using System.Diagnostics;

namespace Millrace.Engines;

/// <summary>Runs programs from the npm packages that <c>./dev</c> installs.</summary>
internal static class NodePackage
{
    /// <summary>Returns the start info for a script, with an empty environment except for PATH.</summary>
    /// <param name="package">The directory that contains package.json, relative to the repository.</param>
    /// <param name="script">The path of the script, relative to node_modules.</param>
    /// <exception cref="FileNotFoundException">The package or Node.js is not installed.</exception>
    public static ProcessStartInfo CreateStartInfo(string package, string script, IEnumerable<string> arguments)
    {
        var path = GetPath(package, Path.Combine("node_modules", script));
        if (!File.Exists(path))
            throw new FileNotFoundException($"{script} is not installed. Run: npm ci --prefix {package}", path);
        var start = new ProcessStartInfo(FindNode(), [path, .. arguments]);
        start.Environment.Clear();
        start.Environment["PATH"] = "/usr/bin:/bin";
        return start;
    }

    /// <summary>Returns the absolute path of a file in a package directory.</summary>
    public static string GetPath(string package, string file) => Path.Combine(Checkout.Root, package, file);

    private static string FindNode()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        return folders.Select(folder => Path.Combine(folder, "node")).FirstOrDefault(File.Exists)
            ?? throw new FileNotFoundException(
                "Node.js is not installed. Run as root: apt-get update && apt-get install -y nodejs npm");
    }
}
