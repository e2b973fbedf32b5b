using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>
/// The default watermark for image URLs. Set at most one property. Configuration section: <c>Pictures:Watermark</c>.
/// </summary>
public sealed record WatermarkOptions : IValidatableObject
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

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (new[] { Path, Source, Data }.Count(text => text.Length > 0) > 1)
            yield return new("set only one of Path, Source and Data.");
        if (!System.Convert.TryFromBase64String(Data, new byte[Data.Length], out _))
            yield return new("Data is not valid Base64.");
    }
}
