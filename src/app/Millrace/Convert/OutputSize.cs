using Millrace.Hosting;
using Millrace.Imaging.Transforms;

namespace Millrace.Convert;

/// <summary>One of the results that <c>millrace convert</c> makes from each image.</summary>
/// <param name="Suffix">The text to insert before the file extension. Empty if there is only one size.</param>
internal sealed record OutputSize(string Suffix, Transform Transform)
{
    /// <summary>The parameters that accept a comma-separated list.</summary>
    public static readonly string[] ListParameters = [Width, Height, Dpr];

    private const string Width = "width";
    private const string Height = "height";
    private const string Dpr = "dpr";
    private const int SizesMax = 64;

    /// <summary>
    /// Parses one transform per size. Widths and heights form pairs, and each pair is combined with every pixel ratio.
    /// </summary>
    /// <exception cref="UsageException">A list or a transform is invalid.</exception>
    public static IReadOnlyList<OutputSize> Parse(ConvertArguments arguments)
    {
        var (widths, heights, ratios) = (Split(arguments, Width), Split(arguments, Height), Split(arguments, Dpr));
        var pairs = Math.Max(widths.Length, heights.Length);
        if (Math.Min(widths.Length, heights.Length) is > 1 and var fewer && fewer != pairs)
            throw new UsageException("--width and --height must list the same number of values, or one value.");
        if (pairs * (long)ratios.Length > SizesMax)
            throw new UsageException($"--width, --height and --dpr can specify at most {SizesMax} sizes.");
        var sizes =
            from pair in Enumerable.Range(0, pairs)
            let width = widths[pair % widths.Length]
            let height = heights[pair % heights.Length]
            from ratio in ratios
            let suffix = (pairs > 1 ? FormatSuffix(width, height) : "") + (ratios.Length > 1 ? $"@{ratio}x" : "")
            let transform = Parse(arguments, new() { [Width] = width, [Height] = height, [Dpr] = ratio })
            select new OutputSize(suffix, transform);
        return [.. sizes.DistinctBy(size => size.Suffix)];
    }

    /// <summary>Returns the path of this size, given the path of a single result.</summary>
    public string GetPath(string path) => path[..^Path.GetExtension(path).Length] + Suffix + Path.GetExtension(path);

    private static string FormatSuffix(string? width, string? height) =>
        height is null ? $"-{width}" : $"-{width}x{height}";

    private static string?[] Split(ConvertArguments arguments, string name) =>
        arguments.Query.FirstOrDefault(pair => pair.Key == name).Value is { } list
            ? [.. list.Split(',', StringSplitOptions.TrimEntries)]
            : [null];

    private static Transform Parse(ConvertArguments arguments, Dictionary<string, string?> size)
    {
        var query = arguments.Query.Select(
            pair => KeyValuePair.Create(pair.Key, size.GetValueOrDefault(pair.Key) ?? pair.Value));
        var parsing = (arguments with { Query = [.. query] }).Parse();
        return parsing.IsSuccess ? parsing.Value.Transform : throw new UsageException(parsing.Error.ToString());
    }
}
