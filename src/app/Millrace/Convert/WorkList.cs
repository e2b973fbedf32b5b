using Millrace.Hosting;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Convert;

/// <summary>One image to convert: where it comes from and where it goes, both paths or <c>-</c>.</summary>
internal sealed record WorkItem(string Input, string Output);

/// <summary>
/// What is to be done, known before anything is: no original is replaced unless that is asked for, and no result by a
/// second image of the same name.
/// </summary>
/// <param name="Items">In the order of their paths.</param>
/// <param name="Refusal">Why nothing is done; null when all is well.</param>
internal sealed record WorkList(IReadOnlyList<WorkItem> Items, string? Refusal)
{
    /// <summary>Says what of a folder is left out; null when nothing is.</summary>
    public FolderContent? Content { get; private init; }

    /// <summary>What the command ends with when nothing failed.</summary>
    public int Result => Content?.Result ?? ExitCode.Done;

    /// <summary>Those whose results keep the old extension too, as others would have the same name.</summary>
    public IReadOnlyList<WorkItem> Namesakes { get; private init; } = [];

    /// <summary>Says on stderr what is named otherwise than its original.</summary>
    public void TellNamesakes()
    {
        if (Namesakes is not [var first, ..]) return;
        Console.Error.WriteLine(
            $"{Namesakes.Count} of these images differ from another in their extension alone, and keep it in the name "
            + $"of the result: '{first.Input}' is '{first.Output}'");
    }

    public static WorkList Of(ConvertArguments arguments, Transform transform)
    {
        if (arguments is { InPlace: true, Continue: true })
            return Refused("Results in place are not told from originals: leave out --continue or --in-place.");
        var list = ListOf(arguments, transform);
        if (list.Refusal is null && Harm(list.Items, arguments) is { } harm) return Refused(harm);
        return arguments.Continue ? list with { Items = [.. list.Items.Where(item => !IsDone(item))] } : list;
    }

    // A result is whole when it has its name.
    private static bool IsDone(WorkItem item) =>
        File.Exists(item.Output) && File.GetLastWriteTimeUtc(item.Output) >= File.GetLastWriteTimeUtc(item.Input);

    private static WorkList ListOf(ConvertArguments arguments, Transform transform)
    {
        if (arguments.Output is null && !arguments.InPlace)
            return Refused("Name the output; or say --in-place, which replaces the originals.");
        if (arguments.InPlace && arguments.Input == ConvertArguments.Standard)
            return Refused("What comes by stdin has no place to stay in: leave --in-place out.");
        if (arguments.Input == ConvertArguments.Standard || File.Exists(arguments.Input))
            return OfFile(arguments, transform);
        if (!Directory.Exists(arguments.Input)) return Refused($"'{arguments.Input}' is neither a file nor a folder.");
        if (arguments.Output == ConvertArguments.Standard || File.Exists(arguments.Output))
            return Refused("A folder of images is converted into a folder; name one as output.");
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
        if (items.Count == 0) return Refused($"There is no image in '{arguments.Input}'.");
        IReadOnlyList<WorkItem> namesakes = isInPlace ? [] : ToldApart(items);
        var twice = items.GroupBy(item => item.Output).FirstOrDefault(group => group.Count() > 1);
        return twice is null
            ? new WorkList(items, null) { Content = content, Namesakes = namesakes }
            : Refused(
                $"'{twice.First().Input}' and '{twice.Last().Input}' would both become '{twice.Key}'; rename one.");
    }

    // Phones save IMG_1.HEIC beside IMG_1.JPG. Which of two names is changed hangs on those two alone, so that it is
    // the same the next time: a result that has its image's own name keeps it.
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

        // Some systems tell no capitals apart, and extensions come in both.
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
                return $"The watermark '{mark}' would be replaced by a result; name another output.";
            if (arguments.InPlace && !IsSame(item.Output, item.Input))
            {
                return $"'{item.Input}' would become '{item.Output}', but --in-place keeps every image where it is, in "
                    + "its own format: leave out --in-place, or the output and --format.";
            }
            if (!arguments.InPlace && originals.At(item.Output) is { } lost)
            {
                return $"'{lost}' would be replaced by the result of '{item.Input}', and the original lost. Name "
                    + "another output; or say --in-place if that is wanted.";
            }
        }
        return null;
    }

    private static bool IsSame(string path, string other) =>
        FileIdentity.Of(path) is { } identity && identity == FileIdentity.Of(other);

    private static string Whole(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    // What is read and not written becomes another format, and has its name.
    private static string Renamed(string name, string source, Transform transform)
    {
        var format = CanonicalTransform.Explicit(transform.Format);
        if (format is null && ImageFile.FormatOf(source) is { } found && found.AsWritten() != found)
            format = found.AsWritten();
        return format is { } written ? Path.ChangeExtension(name, written.Extension()) : name;
    }

    // The file that a link leads to, not the link. An extension that says the same format in other letters stays.
    private static string InPlace(string path, Transform transform)
    {
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        var isSame = PictureNames.Format(Path.GetExtension(file)) is { } format
            && format == CanonicalTransform.Explicit(transform.Format);
        return isSame ? file : Renamed(file, file, transform);
    }

    private static WorkList Refused(string reason) => new([], reason);
}
