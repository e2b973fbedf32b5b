using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Millrace.Core.Api;

/// <summary>A tenant's settings for serving images by URL.</summary>
public sealed record PicturesForm
{
    [Description("Whether unsigned URLs are accepted. If true, anyone can request any image from the tenant's "
        + "sources, and the originals that its dialects name.")]
    [SuppressMessage("Naming", "CA1720", Justification = "The name is a released JSON field.")]
    public required bool Unsigned { get; init; }

    [Description("URL of the image to serve when the requested image is unavailable. Omit for no fallback.")]
    public string? Fallback { get; init; }
}
