using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>The values collected while parsing a thumbor URL.</summary>
internal sealed class ThumborDraft
{
    public ThumborLayout Layout { get; set; } = new();

    /// <summary>The options that do not affect the geometry, and the trim threshold.</summary>
    public Transform Transform { get; set; } = Transform.None;

    public Tones Tones
    {
        get => Transform.Tones ?? Tones.None;
        set => Transform = Transform with { Tones = value };
    }

    public bool IsMeta { get; set; }

    public ImageFormat? Format { get; set; }

    public TimeSpan? MaxAge { get; set; }

    public DateTimeOffset? ExpiresAt { get; set; }

    /// <summary>The source as written in the URL.</summary>
    public string Source { get; set; } = "";

    /// <summary>The watermark's source as written in the URL, or null if there is no watermark.</summary>
    public string? WatermarkSource { get; set; }

    public List<string> Ignored { get; } = [];
}
