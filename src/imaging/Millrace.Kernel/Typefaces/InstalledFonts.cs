using System.Globalization;
using System.IO.Hashing;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;
using Millrace.Kernel.Sandbox;

namespace Millrace.Kernel.Typefaces;

/// <summary>The machine's font files, opened for reading before the sandbox blocks file access.</summary>
internal static partial class InstalledFonts
{
    /// <summary>The maximum number of font files. Each one occupies a file descriptor.</summary>
    public const int CountMax = 8_192;

    private const string ConfigurationDirectory = "/etc/fonts";

    private static readonly string[] Extensions =
        [".ttf", ".otf", ".ttc", ".otc", ".pfb", ".pfa", ".t1", ".woff", ".woff2", ".pcf", ".bdf", ".gz"];

    // The depth limit ends cycles of symbolic links.
    private static readonly EnumerationOptions Recursive =
        new() { RecurseSubdirectories = true, MaxRecursionDepth = 8 };

    private static readonly Dictionary<string, SafeFileHandle> Files = new(StringComparer.Ordinal);

    /// <summary>The directories that contain the fonts.</summary>
    public static IReadOnlyList<string> Directories { get; private set; } = [];

    /// <summary>The fonts that fontconfig is configured with, which are those that Pango can use.</summary>
    public static IReadOnlyList<SafeFileHandle> TextFonts { get; private set; } = [];

    /// <summary>A hash of the fonts' paths and sizes, or null if no fonts are installed.</summary>
    public static string? Fingerprint { get; private set; }

    /// <summary>Opens the fonts in the standard directories and in those that fontconfig is configured with.</summary>
    public static void Open()
    {
        string[] standard = ["/usr/share/fonts", "/usr/local/share/fonts"];
        string[] configured = [.. ReadConfiguredDirectories()];
        Directories = [.. standard.Concat(configured).Distinct().Where(Directory.Exists)];
        var paths = Directories.SelectMany(directory => Directory.EnumerateFiles(directory, "*", Recursive))
            .Where(path => Extensions.Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase))
            .Distinct().Order(StringComparer.Ordinal).Take(GetCountLimit());
        var hash = new XxHash32();
        foreach (var path in paths)
        {
            if (TryOpen(path) is not { } file) continue;
            Files[path] = file;
            hash.Append(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{path} {RandomAccess.GetLength(file)};")));
        }
        var used = configured.Length > 0 ? configured : standard;
        TextFonts = [.. Files.Where(font => IsInside(font.Key, used)).Select(font => font.Value)];
        if (Files.Count > 0) Fingerprint = hash.GetCurrentHashAsUInt32().ToString("x8", CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the open font file with the given path, or null if the path is not that of a font.</summary>
    public static SafeFileHandle? Find(string path) => Files.GetValueOrDefault(path);

    private static bool IsInside(string path, string[] directories) =>
        directories.Any(directory => path.StartsWith(directory + "/", StringComparison.Ordinal));

    // Half of the descriptors remain for the runtime and the renderers.
    private static int GetCountLimit() => Posix.getrlimit(Posix.ResourceOpenFiles, out var limit) == 0
        ? (int)Math.Min(CountMax, limit.Soft / 2)
        : CountMax;

    private static IEnumerable<string> ReadConfiguredDirectories()
    {
        var included = Path.Combine(ConfigurationDirectory, "conf.d");
        return
            from directory in (string[])[ConfigurationDirectory, included]
            where Directory.Exists(directory)
            from file in Directory.EnumerateFiles(directory, "*.conf", new EnumerationOptions())
                .Order(StringComparer.Ordinal)
            from match in DirectoryElement().Matches(ReadText(file))
            where match.Groups[1].Success
            select Path.TrimEndingDirectorySeparator(match.Groups[1].Value);
    }

    private static string ReadText(string path)
    {
        using var file = TryOpen(path);
        if (file is null) return "";
        using var reader = new StreamReader(new FileStream(file, FileAccess.Read));
        return reader.ReadToEnd();
    }

    // Fontconfig also skips dangling links and files that it may not read, so the renderers never ask for those.
    private static SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Comments are matched too, so that the examples in them are skipped.
    [GeneratedRegex(@"<!--.*?-->|<dir(?:\s[^>]*)?>\s*(/[^<]*?)\s*</dir>", RegexOptions.Singleline)]
    private static partial Regex DirectoryElement();
}
