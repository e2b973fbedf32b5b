using System.Runtime.CompilerServices;

namespace Millrace.Urls.Tests;

/// <summary>
/// Compares generated text with checked-in golden files. Set <c>MILLRACE_GOLDEN=write</c> to update the files instead,
/// and then review the diff.
/// </summary>
internal static class Golden
{
    private static readonly string Root = Path.GetFullPath(Path.Combine(GetSourceDirectory(), "..", ".."));

    /// <summary>Reads a file, given its path relative to the repository root.</summary>
    public static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    /// <summary>Asserts that a file, or the part between two marker lines, equals the given text.</summary>
    /// <param name="path">The path, relative to the repository root.</param>
    /// <param name="text">The generated text, which must end with a line break.</param>
    /// <param name="begin">The marker line before the text, or null to compare the whole file.</param>
    /// <param name="end">The marker line after the text.</param>
    public static void Check(string path, string text, string? begin = null, string? end = null)
    {
        var now = File.Exists(Path.Combine(Root, path)) ? Read(path) : "";
        var (start, stop) = begin is null ? (0, now.Length) : Between(now, begin + "\n", end + "\n");
        if (Environment.GetEnvironmentVariable("MILLRACE_GOLDEN") == "write")
            File.WriteAllText(Path.Combine(Root, path), now[..start] + text + now[stop..]);
        else
            Assert.Equal(text, now[start..stop]);
    }

    private static (int Start, int Stop) Between(string text, string begin, string end)
    {
        var start = text.IndexOf(begin, StringComparison.Ordinal);
        var stop = text.IndexOf(end, StringComparison.Ordinal);
        Assert.True(start >= 0 && stop > start, $"The file must contain these marker lines in order:\n{begin}{end}");
        return (start + begin.Length, stop);
    }

    private static string GetSourceDirectory([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
