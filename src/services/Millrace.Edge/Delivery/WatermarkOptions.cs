using Microsoft.Extensions.Options;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The default watermark for image URLs. Set at most one property. Configuration section: <c>Pictures:Watermark</c>.
/// </summary>
public sealed record WatermarkOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Pictures:Watermark";

    internal const int BytesMax = 4 << 20;

    /// <summary>
    /// Path of the default watermark image on the edge's machine, up to 4 MiB. The file is read on first use. Set at
    /// most one of <c>Path</c>, <c>Source</c> and <c>Data</c>. Default: none.
    /// </summary>
    public string Path { get; init; } = "";

    /// <summary>
    /// Source URL of the default watermark image. The same syntax and restrictions apply as for sources in image URLs.
    /// Default: none.
    /// </summary>
    public string Source { get; init; } = "";

    /// <summary>The default watermark image, encoded in Base64. Default: none.</summary>
    public string Data { get; init; } = "";
}

/// <summary>Validates <see cref="WatermarkOptions"/> at startup.</summary>
internal sealed class WatermarkOptionsValidator : IValidateOptions<WatermarkOptions>
{
    public ValidateOptionsResult Validate(string? name, WatermarkOptions options)
    {
        if (new[] { options.Path, options.Source, options.Data }.Count(text => text.Length > 0) > 1)
            return Fail("set only one of Path, Source and Data.");
        if (options.Path.Length > 0 && !File.Exists(options.Path))
            return Fail($"the file '{options.Path}' does not exist.");
        var bytes = new byte[options.Data.Length];
        return System.Convert.TryFromBase64String(options.Data, bytes, out _)
            ? ValidateOptionsResult.Success
            : Fail("Data is not valid Base64.");
    }

    private static ValidateOptionsResult Fail(string reason) =>
        ValidateOptionsResult.Fail($"{WatermarkOptions.Section}: {reason}");
}
