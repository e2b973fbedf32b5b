namespace Millrace.Bench;

/// <summary>An image file from the test corpus.</summary>
internal sealed record Photo(string Name, byte[] Bytes)
{
    /// <summary>Loads the 24 JPEGs, sorted by name.</summary>
    public static IReadOnlyList<Photo> Jpegs(BenchPaths paths) => Load(paths.Corpus, "*.jpg");

    /// <summary>Loads the JPEGs and the photos in other formats.</summary>
    public static IReadOnlyList<Photo> All(BenchPaths paths) =>
        [.. Jpegs(paths), .. Load(Path.Combine(paths.Corpus, "other"), "*")];

    private static List<Photo> Load(string folder, string pattern) =>
    [
        .. Directory.EnumerateFiles(folder, pattern).Order(StringComparer.Ordinal)
            .Select(path => new Photo(Path.GetFileName(path), File.ReadAllBytes(path))),
    ];
}
