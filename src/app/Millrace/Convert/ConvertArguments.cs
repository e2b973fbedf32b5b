using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Pool;

namespace Millrace.Convert;

/// <summary>What the command line of <c>convert</c> says.</summary>
internal sealed record ConvertArguments
{
    /// <summary>Stands for stdin or stdout.</summary>
    public const string Standard = "-";

    public required string Input { get; init; }

    /// <summary>Null: not said, which only <see cref="InPlace"/> allows.</summary>
    public string? Output { get; init; }

    /// <summary>Whether the originals are to be replaced.</summary>
    public bool InPlace { get; init; }

    /// <summary>Whether images are left out whose results are there and no older.</summary>
    public bool Continue { get; init; }

    public required IReadOnlyList<KeyValuePair<string, string>> Query { get; init; }

    public string? WatermarkPath { get; init; }

    public int? Kernels { get; init; }

    public SandboxDemand Sandbox { get; init; }

    /// <summary>The transform; a single output file's extension names the format unless the options do.</summary>
    public TransformParsing Parse()
    {
        var query = Query;
        var extension = Directory.Exists(Input) ? "" : Path.GetExtension(Output ?? Input);
        // A name that no format has is refused with those that are written.
        if (PictureNames.IsPicture(extension) && !query.Any(pair => pair.Key == "format"))
            query = [.. query, new("format", PictureNames.Format(extension)?.Name() ?? extension.TrimStart('.'))];
        var parsing = TransformParser.Parse(query);
        return parsing.Transform?.Format == OutputFormat.Auto
            ? new TransformParsing(
                null, new TransformRefusal("format", "auto", "a format by name: there is no Accept header here"))
            : parsing;
    }
}
