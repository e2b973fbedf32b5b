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

    /// <summary>
    /// Asserts that a file, given its path relative to the repository root, contains exactly the text.
    /// </summary>
    public static void Check(string path, string text)
    {
        if (Environment.GetEnvironmentVariable("MILLRACE_GOLDEN") == "write")
            File.WriteAllText(Path.Combine(Root, path), text);
        else
            Assert.Equal(text, Read(path));
    }

    private static string GetSourceDirectory([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
