using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Cloudflare;

/// <summary>The values collected while parsing the options of a Cloudflare URL.</summary>
internal sealed class CloudflareDraft
{
    private static readonly Color White = new(255, 255, 255);

    /// <summary>The options that map directly to a transform. The size is not yet multiplied by dpr.</summary>
    public Transform Transform { get; set; } = new() { Metadata = MetadataPolicy.Copyright };

    public CloudflareLayout Layout { get; set; } = CloudflareLayout.None;

    /// <summary>The value of the <c>format</c> option, or an empty string.</summary>
    public string FormatName { get; set; } = "";

    /// <summary>The value of the <c>flip</c> option, or an empty string.</summary>
    public string Flip { get; set; } = "";

    public bool NamesGravity { get; set; }

    public bool RedirectsOnError { get; set; }

    public decimal Brightness { get; set; } = 1;

    public decimal Contrast { get; set; } = 1;

    public decimal Saturation { get; set; } = 1;

    public List<string> Ignored { get; } = [];

    /// <summary>The explicit output format, or null.</summary>
    public ImageFormat? Format => FormatName switch
    {
        "baseline-jpeg" => ImageFormat.Jpeg,
        "png-force" => ImageFormat.Png,
        _ => ImageFormats.Parse(FormatName),
    };

    /// <summary>Combines the options that depend on each other.</summary>
    public Transform BuildTransform() =>
        SourceLayouts.FlipThenRotate(Transform, Flip.Contains('h'), Flip.Contains('v'), Transform.Rotate) with
        {
            Width = Scale(Transform.Width),
            Height = Scale(Transform.Height),
            ExtendGravity = Gravity.Center,
            Background = Transform.Background ?? (Transform.Fit == Fit.Contain ? White : null),
            // The kernel trims borders before it crops, which would move the coordinates.
            Trim = Layout.Trims() ? null : Transform.Trim,
            // Multiplying every channel equals a change of contrast around mid-gray plus a constant.
            Tones = new()
            {
                Contrast = Math.Min(decimal.Round(Brightness * Contrast, 4), 10),
                Brightness = (int)Math.Clamp(Math.Round(128 * Contrast * (Brightness - 1)), -255, 255),
                Saturation = decimal.Round(Saturation, 4),
            },
        };

    private int? Scale(int? side) => side is { } pixels
        ? (int)Math.Clamp(Math.Round(pixels * Layout.Dpr, MidpointRounding.AwayFromZero), 1, Transform.SideMax)
        : null;
}
