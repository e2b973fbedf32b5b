using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Detects the damage that libjpeg and libtiff report without making libvips fail: a warning in the last rows of a
/// JPEG, an unreadable TIFF strip or tile, and the TIFF warnings that concern pixels instead of tags.
/// The reports are global, so check one image before opening the next.
/// </summary>
internal static class DecoderWarnings
{
    // Prefixes of the warnings about pixel data, from jerror.h (libjpeg), tif_fax3.h and tif_packbits.c.
    private static readonly string[] CorruptionPrefixes =
        ["Corrupt JPEG data", "Premature ", "Line length mismatch", "Discarding ", "Terminating PackBitsDecode"];

    // The names under which libvips adds the messages of the two libraries to its error buffer.
    private static readonly string[] Domains = ["VipsJpeg: ", "tiff2vips: "];

    // Stored in a static field so that the delegate is not garbage-collected while libvips can call it.
    private static readonly Log.LogDelegate Listener = (_, _, message) =>
        Report ??= Array.Find(CorruptionPrefixes, start => message.StartsWith(start, StringComparison.Ordinal));

    private static string? Report;

    /// <summary>Installs the warning handler.</summary>
    public static void Listen() => Log.SetLogHandler("VIPS", Enums.LogLevelFlags.Warning, Listener);

    /// <summary>Discards the reports about earlier images.</summary>
    public static void Reset()
    {
        Save();
        Report = null;
    }

    /// <summary>
    /// Remembers the reports for <see cref="Check"/>. Call this before anything that empties the error buffer, which is
    /// opening a file, and any libvips error that is caught.
    /// </summary>
    public static void Save()
    {
        // This constructor moves the error buffer into the message.
        var errors = new VipsException("").Message;
        if (Array.Exists(errors.Split('\n'), IsAboutPixels)) Report ??= errors;
    }

    /// <exception cref="VipsException">A decoder has reported damage since the last reset or check.</exception>
    public static void Check()
    {
        Save();
        if (Report is not { } report) return;
        Report = null;
        throw new VipsException(report);
    }

    // libtiff quotes the name of an invalid tag that it ignores. A full buffer ends in dots, and can hide any error.
    private static bool IsAboutPixels(string line)
    {
        if (!Array.Exists(Domains, name => line.StartsWith(name, StringComparison.Ordinal))) return false;
        return !line.Contains(" for \"", StringComparison.Ordinal) || line.EndsWith("...", StringComparison.Ordinal);
    }
}
