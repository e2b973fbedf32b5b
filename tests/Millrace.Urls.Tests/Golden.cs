using System.Runtime.CompilerServices;

namespace Millrace.Urls.Tests;

/// <summary>
/// Text that is checked in and must be what the code makes. With <c>MILLRACE_GOLDEN=write</c> in the environment it is
/// written instead, to be looked at as a difference.
/// </summary>
internal static class Golden
{
    private static readonly string Root = Path.GetFullPath(Path.Combine(SourceFolder(), "..", ".."));

    /// <summary>Reads a file of the repository.</summary>
    public static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    /// <summary>Holds a file, or the part of it between two marks, equal to a text.</summary>
    /// <param name="path">Relative to the repository.</param>
    /// <param name="text">Ends with a line break.</param>
    /// <param name="begin">The line before the text; null: the file is all of it.</param>
    /// <param name="end">The line behind it.</param>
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
        Assert.True(start >= 0 && stop > start, $"The lines {begin}and {end}must stand there in this order.");
        return (start + begin.Length, stop);
    }

    private static string SourceFolder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
