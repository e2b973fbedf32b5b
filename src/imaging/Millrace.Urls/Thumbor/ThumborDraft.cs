using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>The values collected while parsing a thumbor URL.</summary>
internal sealed class ThumborDraft
{
    /// <summary>Whether the filters that differ between thumbor and imagor work as in imagor.</summary>
    public bool IsImagor { get; init; }

    public ThumborLayout Layout { get; set; } = new();

    /// <summary>The options that do not affect the geometry, and the trim threshold.</summary>
    public Transform Transform { get; set; } = Transform.None;

    public Tones Tones
    {
        get => Transform.Tones ?? Tones.None;
        set => Transform = Transform with { Tones = value };
    }

    /// <summary>Whether the layout's padding comes from the <c>padding</c> filter, which needs no fill.</summary>
    public bool HasPaddingFilter { get; set; }

    public bool IsMeta { get; set; }

    /// <summary>Whether the path has an alignment, even <c>center</c> or <c>middle</c>.</summary>
    public bool IsAligned { get; set; }

    public ImageFormat? Format { get; set; }

    public TimeSpan? MaxAge { get; set; }

    public DateTimeOffset? ExpiresAt { get; set; }

    /// <summary>The source as written in the URL.</summary>
    public string Source { get; set; } = "";

    /// <summary>The sources of the image watermarks, as written in the URL.</summary>
    public List<string> WatermarkSources { get; } = [];

    public List<string> Ignored { get; } = [];
}
