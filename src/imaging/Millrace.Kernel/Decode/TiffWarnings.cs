using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Tells libtiff's warnings apart, which libvips cannot: most are of tags that are out of order, unknown or not ended,
/// and harm no pixel. A kernel works on one image at a time, so what comes is of that.
/// </summary>
internal static class TiffWarnings
{
    // How those begin that its decoders give of pixels (jerror.h of libjpeg, tif_fax3.h, tif_packbits.c).
    private static readonly string[] OfPixels =
        ["Corrupt JPEG data", "Premature ", "Line length mismatch", "Discarding ", "Terminating PackBitsDecode"];

    // Kept, as libvips calls it as long as the process lives.
    private static readonly Log.LogDelegate Listener = (_, _, message) =>
        HaveDamage |= OfPixels.Any(start => message.StartsWith(start, StringComparison.Ordinal));

    /// <summary>Whether one told of missing or broken pixels since this was set to false.</summary>
    public static bool HaveDamage { get; set; }

    /// <summary>Listens from now on.</summary>
    public static void Listen() => Log.SetLogHandler("VIPS", Enums.LogLevelFlags.Warning, Listener);
}
