using Millrace.Hosting;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Convert;

/// <summary>The input and output of one conversion. Each is a path or <c>-</c>.</summary>
internal sealed record WorkItem(string Input, string Output);

/// <summary>
/// The conversions to run, validated before any file is written. No input is overwritten unless requested, and no two
/// inputs have the same output.
/// </summary>
/// <param name="Items">The conversions, sorted by input path.</param>
/// <param name="Refusal">The error that prevents the run, or null if the list is valid.</param>
internal sealed record WorkList(IReadOnlyList<WorkItem> Items, string? Refusal)
{
    /// <summary>The scanned input directory, including skipped files. Null if the input is not a directory.</summary>
    public FolderContent? Content { get; private init; }

    /// <summary>The exit code to return if no conversion fails.</summary>
    public int Result => Content?.Result ?? ExitCode.Done;

    /// <summary>Conversions whose output name includes the input's extension to avoid a name collision.</summary>
    public IReadOnlyList<WorkItem> Namesakes { get; private init; } = [];

    /// <summary>Prints a notice to stderr if any outputs were renamed to avoid a name collision.</summary>
    public void TellNamesakes()
    {
        if (Namesakes is not [var first, ..]) return;
        Console.Error.WriteLine(
            $"To avoid name collisions, {Namesakes.Count} output file names include the original extension. "
            + $"For example, '{first.Input}' becomes '{first.Output}'");
    }

    public static WorkList Of(ConvertArguments arguments, Transform transform)
    {
        if (arguments is { InPlace: true, Continue: true })
            return Refused("--continue cannot be used with --in-place, because results look the same as originals.");
        var list = ListOf(arguments, transform);
        if (list.Refusal is null && Harm(list.Items, arguments) is { } harm) return Refused(harm);
        return arguments.Continue ? list with { Items = [.. list.Items.Where(item => !IsDone(item))] } : list;
    }

    // Outputs are written atomically, so an existing output file is complete.
    private static bool IsDone(WorkItem item) =>
        File.Exists(item.Output) && File.GetLastWriteTimeUtc(item.Output) >= File.GetLastWriteTimeUtc(item.Input);

    private static WorkList ListOf(ConvertArguments arguments, Transform transform)
    {
        if (arguments.Output is null && !arguments.InPlace)
            return Refused("Specify an output, or use --in-place to overwrite the input files.");
        if (arguments.InPlace && arguments.Input == ConvertArguments.Standard)
            return Refused("--in-place cannot be used when the input is stdin.");
        if (arguments.Input == ConvertArguments.Standard || File.Exists(arguments.Input))
            return OfFile(arguments, transform);
        if (!Directory.Exists(arguments.Input)) return Refused($"'{arguments.Input}' is not a file or directory.");
        if (arguments.Output == ConvertArguments.Standard || File.Exists(arguments.Output))
            return Refused("The output must be a directory when the input is a directory.");
        return OfFolder(arguments, transform);
    }

    private static WorkList OfFile(ConvertArguments arguments, Transform transform)
    {
        var output = arguments.Output ?? arguments.Input;
        if (arguments.InPlace && IsSame(output, arguments.Input)) output = InPlace(arguments.Input, transform);
        else if (Directory.Exists(output))
            output = Path.Combine(output, Renamed(Path.GetFileName(arguments.Input), arguments.Input, transform));
        return new WorkList([new WorkItem(arguments.Input, output)], null);
    }

    private static WorkList OfFolder(ConvertArguments arguments, Transform transform)
    {
        var root = Whole(arguments.Input);
        var target = Whole(arguments.Output ?? arguments.Input);
        var isInPlace = arguments.InPlace && IsSame(root, target);
        var content = FolderContent.Of(root, target);
        var items = content.Images
            .Select(path => new WorkItem(path, isInPlace
                ? InPlace(path, transform)
                : Path.Combine(target, Renamed(Path.GetRelativePath(root, path), path, transform))))
            .ToList();
        if (items.Count == 0) return Refused($"No images were found in '{arguments.Input}'.");
        IReadOnlyList<WorkItem> namesakes = isInPlace ? [] : ToldApart(items);
        var twice = items.GroupBy(item => item.Output).FirstOrDefault(group => group.Count() > 1);
        return twice is null
            ? new WorkList(items, null) { Content = content, Namesakes = namesakes }
            : Refused(
                $"'{twice.First().Input}' and '{twice.Last().Input}' would both be written to '{twice.Key}'. "
                + "Rename one of them.");
    }

    // Resolves output name collisions, such as IMG_1.HEIC and IMG_1.JPG from a phone. The choice depends only on the
    // colliding names, so it is stable across runs: an output that has the same name as its input keeps that name.
    private static List<WorkItem> ToldApart(List<WorkItem> items)
    {
        var groups = items.CountBy(item => Key(item.Output)).ToDictionary();
        var namesakes = new List<WorkItem>();
        for (var i = 0; i < items.Count; i++)
        {
            var (input, output) = (Path.GetFileName(items[i].Input), items[i].Output);
            if (groups[Key(output)] == 1 || Path.GetFileName(output) == input) continue;
            var name = input + Path.GetExtension(output);
            items[i] = items[i] with { Output = Path.Combine(Path.GetDirectoryName(output)!, name) };
            namesakes.Add(items[i]);
        }
        return namesakes;

        // Extensions occur in both upper and lower case, and some file systems are case-insensitive.
        static string Key(string path) =>
            Path.ChangeExtension(path, Path.GetExtension(path).ToLowerInvariant());
    }

    private static string? Harm(IReadOnlyList<WorkItem> items, ConvertArguments arguments)
    {
        var originals = new Originals(items.Select(item => item.Input));
        var watermark = new Originals(arguments.WatermarkPath is { } path ? [path] : []);
        foreach (var item in items)
        {
            if (watermark.At(item.Output) is { } mark)
                return $"An output file would overwrite the watermark '{mark}'. Specify a different output.";
            if (arguments.InPlace && !IsSame(item.Output, item.Input))
            {
                return $"'{item.Input}' would be written to '{item.Output}', but --in-place cannot change a file's "
                    + "location or format. Remove --in-place, or remove the output and --format.";
            }
            if (!arguments.InPlace && originals.At(item.Output) is { } lost)
            {
                return $"The result of '{item.Input}' would overwrite the input file '{lost}'. Specify a different "
                    + "output, or use --in-place to overwrite the input files.";
            }
        }
        return null;
    }

    private static bool IsSame(string path, string other) =>
        FileIdentity.Of(path) is { } identity && identity == FileIdentity.Of(other);

    private static string Whole(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    // A read-only format is converted to a writable format, so the output takes that format's extension.
    private static string Renamed(string name, string source, Transform transform)
    {
        var format = CanonicalTransform.Explicit(transform.Format);
        if (format is null && ImageFile.FormatOf(source) is { } found && found.AsWritten() != found)
            format = found.AsWritten();
        return format is { } written ? Path.ChangeExtension(name, written.Extension()) : name;
    }

    // Resolves symbolic links so that the target is replaced. An equivalent extension, such as .jpeg, is preserved.
    private static string InPlace(string path, Transform transform)
    {
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        var isSame = PictureNames.Format(Path.GetExtension(file)) is { } format
            && format == CanonicalTransform.Explicit(transform.Format);
        return isSame ? file : Renamed(file, file, transform);
    }

    private static WorkList Refused(string reason) => new([], reason);
}
