using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Jobs;

/// <summary>Which images a batch has, and where their results go.</summary>
internal static class BatchFolder
{
    /// <summary>The images in order, and what the command ends with when none fails; or why nothing is begun.</summary>
    public static (IReadOnlyList<BatchImage> Images, int Result, string? Refusal) Images(string folder, string output)
    {
        if (!Directory.Exists(folder)) return Refused($"'{folder}' is no folder.");
        if (FileIdentity.Of(folder) == FileIdentity.Of(output))
            return Refused("The results need a folder of their own: they would be taken for images the next time.");
        var content = FolderContent.Of(folder, output);
        content.TellOthers();
        var paths = content.Images.Select(path => Path.GetRelativePath(folder, path)).ToList();
        if (paths.Count == 0) return Refused($"There is no image in '{folder}'.");
        var stems = paths.CountBy(Stem).ToDictionary();

        // Of two images that differ in their extension alone, each result keeps its own in its name.
        var images = paths.Select(path => new BatchImage(path, stems[Stem(path)] == 1 ? Stem(path) : path));
        return ([.. images], content.Result, null);

        static (IReadOnlyList<BatchImage>, int, string?) Refused(string reason) => ([], ExitCode.Unusable, reason);
    }

    /// <summary>Which original a result would replace, whatever path leads to it; null when none would.</summary>
    public static string? Harm(
        BatchArguments arguments, IReadOnlyList<BatchImage> images, IReadOnlyList<BatchTransform> transforms)
    {
        var originals = new Originals(images.Select(image => Path.Combine(arguments.Folder, image.Path)));
        var lost = images
            .SelectMany(image => transforms.SelectMany(transform => Results(image, transform)))
            .Select(result => originals.At(Path.Combine(arguments.Output, result)))
            .FirstOrDefault(original => original is not null);
        return lost is null ? null : $"'{lost}' would be replaced by a result; name another folder as --output.";
    }

    // Where the transform names no format, the server does.
    private static IEnumerable<string> Results(BatchImage image, BatchTransform transform) =>
        CanonicalTransform.Explicit(transform.Transform.Format) is { } format
            ? [image.ResultPath(transform.Name, format)]
            : ImageFormats.Written.Select(any => image.ResultPath(transform.Name, any))
                .Append(image.ResultPath(transform.Name, format: null));

    private static string Stem(string path) => Path.ChangeExtension(path, null);
}

/// <summary>An image of a batch.</summary>
/// <param name="Path">From the folder.</param>
/// <param name="Stem">How the names of its results begin, from the output folder; no other image's do.</param>
internal sealed record BatchImage(string Path, string Stem)
{
    /// <summary>Where a result goes, from the output folder.</summary>
    /// <param name="name">Of the transform.</param>
    /// <param name="format">Of the result; null leaves the image's extension.</param>
    public string ResultPath(string name, ImageFormat? format)
    {
        var extension = format?.Extension() ?? System.IO.Path.GetExtension(Path);
        return name == Core.Jobs.JobTransform.DefaultName ? Stem + extension : $"{Stem}.{name}{extension}";
    }
}
