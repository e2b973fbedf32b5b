using Millrace.Testing;

namespace Millrace.Reference.Tests.Examples;

/// <summary>Maintains the files in docs/reference/images.</summary>
internal static class ExampleImages
{
    private static readonly string Folder = Path.Combine(TestFiles.Root, "docs", "reference", "images");

    public static IReadOnlyList<Example> All { get; } =
    [
        .. UrlExamples.WithImage.Values.Concat(TransformExamples.WithImage.Values)
            .SelectMany(examples => examples).DistinctBy(example => example.FileStem),
    ];

    /// <summary>Returns the image of an example, or null if the image has not been rendered.</summary>
    public static FileInfo? Find(Example example) =>
        new DirectoryInfo(Folder).EnumerateFiles(example.FileStem + ".*").SingleOrDefault();

    /// <summary>Returns the paths of the images that belong to no example.</summary>
    public static IEnumerable<string> FindUnused() => Directory.GetFiles(Folder).ExceptBy(
        All.Select(example => example.FileStem).Append(Path.GetFileNameWithoutExtension(ExampleSources.Photo)),
        Path.GetFileNameWithoutExtension);

    /// <summary>
    /// Deletes unused images and renders missing ones. Existing images are not rendered again, because their bytes
    /// depend on the CPU, the fonts and the library versions. Delete an image to have it replaced.
    /// </summary>
    public static async Task UpdateAsync(CancellationToken cancel)
    {
        Directory.CreateDirectory(Folder);
        foreach (var path in FindUnused()) File.Delete(path);
        var missing = All.Where(example => Find(example) is null).ToList();
        if (missing.Count == 0) return;

        await using var server = new ExampleServer();
        await server.WaitUntilReadyAsync(cancel);
        var original = Path.Combine(Folder, ExampleSources.Photo);
        if (!File.Exists(original)) File.Copy(server.GetSourcePath(ExampleSources.Photo), original);
        foreach (var example in missing)
        {
            var (extension, bytes) = await server.RenderAsync(example, cancel);
            await File.WriteAllBytesAsync(Path.Combine(Folder, $"{example.FileStem}.{extension}"), bytes, cancel);
        }
    }
}
