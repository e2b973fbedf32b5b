using Microsoft.Extensions.Options;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The watermark of pictures by URL that name none of their own. Configuration section <c>Pictures:Watermark</c>.
/// One of these, or none, which is the default.
/// </summary>
public sealed record WatermarkOptions
{
    /// <summary>The section of the settings.</summary>
    public const string Section = "Pictures:Watermark";

    /// <summary>
    /// The watermark of URLs that name none, up to 4 MiB: a file on the edge's machine, read when it is first needed.
    /// </summary>
    public string Path { get; init; } = "";

    /// <summary>The same as a source, written and checked like those in URLs.</summary>
    public string Source { get; init; } = "";

    /// <summary>The same as an encoded image in base64.</summary>
    public string Data { get; init; } = "";
}

/// <summary>Checks <see cref="WatermarkOptions"/> before the host serves.</summary>
internal sealed class WatermarkOptionsValidator : IValidateOptions<WatermarkOptions>
{
    public ValidateOptionsResult Validate(string? name, WatermarkOptions options)
    {
        if (new[] { options.Path, options.Source, options.Data }.Count(text => text.Length > 0) > 1)
            return Fail("set one of Path, Source and Data.");
        if (options.Path.Length > 0 && !File.Exists(options.Path)) return Fail($"there is no file '{options.Path}'.");
        var bytes = new byte[options.Data.Length];
        return System.Convert.TryFromBase64String(options.Data, bytes, out _)
            ? ValidateOptionsResult.Success
            : Fail("Data is no base64.");
    }

    private static ValidateOptionsResult Fail(string reason) =>
        ValidateOptionsResult.Fail($"{WatermarkOptions.Section}: {reason}");
}
