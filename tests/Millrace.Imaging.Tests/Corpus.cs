using System.Runtime.CompilerServices;

namespace Millrace.Imaging.Tests;

/// <summary>Reads the photographs in tests/corpus and the fuzzing seeds in fuzz/seeds.</summary>
internal static class Corpus
{
    private static readonly string Root = Path.GetFullPath(Path.Combine(GetSourceDirectory(), "..", "corpus"));
    private static readonly string SeedRoot = Path.GetFullPath(Path.Combine(Root, "..", "..", "fuzz", "seeds"));

    /// <summary>The paths of all images, relative to the corpus directory, in ordinal order.</summary>
    public static IReadOnlyList<string> Names { get; } =
        [.. Directory.EnumerateFiles(Root, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Root, path))
            .Where(name => !name.EndsWith(".md", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)];

    public static byte[] Read(string name) => File.ReadAllBytes(Path.Combine(Root, name));

    /// <summary>Reads up to <paramref name="length"/> bytes from the start of an image.</summary>
    public static byte[] ReadPrefix(string name, int length)
    {
        using var file = File.OpenRead(Path.Combine(Root, name));
        var head = new byte[Math.Min(length, file.Length)];
        file.ReadExactly(head);
        return head;
    }

    /// <summary>Reads all seeds of a fuzz target, including inputs that fuzzing has found.</summary>
    public static IReadOnlyList<byte[]> FuzzSeeds(string target) =>
        [.. Directory.EnumerateFiles(Path.Combine(SeedRoot, target))
            .Order(StringComparer.Ordinal).Select(File.ReadAllBytes)];

    public static byte[] FuzzSeed(string target, string name) =>
        File.ReadAllBytes(Path.Combine(SeedRoot, target, name));

    private static string GetSourceDirectory([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
