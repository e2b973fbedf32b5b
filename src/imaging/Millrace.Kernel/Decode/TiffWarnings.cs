using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Detects the libtiff warnings that indicate corrupt pixels, which libvips cannot distinguish from harmless warnings
/// about unsorted, unknown or unterminated tags. A kernel processes one image at a time, so every warning belongs to
/// the current image.
/// </summary>
internal static class TiffWarnings
{
    // Prefixes of the warnings about pixel data, from jerror.h (libjpeg), tif_fax3.h and tif_packbits.c.
    private static readonly string[] CorruptionPrefixes =
        ["Corrupt JPEG data", "Premature ", "Line length mismatch", "Discarding ", "Terminating PackBitsDecode"];

    // Stored in a static field so that the delegate is not garbage-collected while libvips can call it.
    private static readonly Log.LogDelegate Listener = (_, _, message) =>
        DamageDetected |= CorruptionPrefixes.Any(start => message.StartsWith(start, StringComparison.Ordinal));

    /// <summary>Whether a warning has reported missing or corrupt pixels since this property was last reset.</summary>
    public static bool DamageDetected { get; set; }

    /// <summary>Installs the warning handler.</summary>
    public static void Listen() => Log.SetLogHandler("VIPS", Enums.LogLevelFlags.Warning, Listener);
}
