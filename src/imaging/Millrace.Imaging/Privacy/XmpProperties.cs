using System.Buffers;
using Millrace.Imaging.Info;

namespace Millrace.Imaging.Privacy;

/// <summary>Classifies XMP properties by their names, with the customary prefixes.</summary>
public static class XmpProperties
{
    // The syntax of XMP, and what affects the display: gain maps, photo spheres and the orientation.
    private static readonly string[] Display =
    [
        "rdf:", "x:", "xml:", "hdrgm:", "HDRGainMap:", "HDRToneMap:", "apdi:", "Container:", "Item:", "GPano:",
        "tiff:Orientation",
    ];

    private static readonly string[] Notices =
        ["dc:rights", "dc:creator", "xmpRights:", "photoshop:Credit", "photoshop:Source"];

    private static readonly SearchValues<string> Previews = SearchValues.Create(
        [":Thumbnails", ":PageInfo", "GImg:", "GImage:", "GDepth:", ":MotionPhoto", ":MicroVideo", ":HasExtendedXMP"],
        StringComparison.Ordinal);

    /// <summary>Returns whether a property contains another image, or announces a video.</summary>
    public static bool IsPreview(ReadOnlySpan<char> name) => name.ContainsAny(Previews);

    internal static bool BelongsTo(ReadOnlySpan<char> name, MetadataParts parts)
    {
        if (parts.HasFlag(MetadataParts.Details)) return !StartsWithAny(name, Notices) && !StartsWithAny(name, Display);
        if (parts.HasFlag(MetadataParts.Previews) && IsPreview(name)) return true;
        return parts.HasFlag(MetadataParts.Location) && LocationFilter.IsLocationName(name[(name.IndexOf(':') + 1)..]);
    }

    private static bool StartsWithAny(ReadOnlySpan<char> name, string[] prefixes)
    {
        foreach (var prefix in prefixes)
        {
            if (name.StartsWith(prefix)) return true;
        }
        return false;
    }
}
