using Millrace.Imaging.Formats;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// A decoder or encoder in a native library that a kernel can run without. The kernel announces each codec before it
/// loads and tests it. If the kernel then crashes, the worker starts another kernel that skips the codec.
/// </summary>
/// <param name="Name">The name in messages and in <see cref="SkipVariable"/>.</param>
/// <param name="Library">The name of the library that provides the codec.</param>
public sealed record OptionalCodec(string Name, string Library, ImageFormat Format, bool IsEncoder)
{
    /// <summary>The environment variable that lists the codecs to skip, separated by commas.</summary>
    public const string SkipVariable = "MILLRACE_KERNEL_SKIP";

    private const string AnnouncementPrefix = "loading ";

    public static OptionalCodec HeicInput { get; } = new("HEIC input", "libheif", ImageFormat.Heic, false);

    public static OptionalCodec HeicOutput { get; } = new("HEIC output", "libheif", ImageFormat.Heic, true);

    public static OptionalCodec JxlInput { get; } = new("JPEG XL input", "libjxl", ImageFormat.Jxl, false);

    public static OptionalCodec JxlOutput { get; } = new("JPEG XL output", "libjxl", ImageFormat.Jxl, true);

    public static OptionalCodec PdfInput { get; } = new("PDF input", "PDFium", ImageFormat.Pdf, false);

    /// <summary>All video containers. Loaded only if <see cref="ImageLimits.AllowVideo"/> is set.</summary>
    public static OptionalCodec VideoInput { get; } = new("Video input", "libavformat", ImageFormat.Mp4, false);

    public static OptionalCodec FastAvifInput { get; } =
        new("Fast AVIF input", "libdav1d", ImageFormat.Avif, false) { IsAccelerator = true, OldestVersion = "1.4" };

    /// <summary>Also decodes AVIF. <see cref="FastAvifInput"/> is used only together with it.</summary>
    public static OptionalCodec FastAvifOutput { get; } =
        new("Fast AVIF output", "libaom", ImageFormat.Avif, true) { IsAccelerator = true };

    public static OptionalCodec FastHeicInput { get; } =
        new("Fast HEIC input", "libde265", ImageFormat.Heic, false) { IsAccelerator = true };

    public static OptionalCodec FastWebp { get; } =
        new("Fast WebP input and output", "libwebp", ImageFormat.Webp, false) { IsAccelerator = true };

    public static OptionalCodec FastPng { get; } =
        new("Fast PNG input and output", "libdeflate", ImageFormat.Png, false) { IsAccelerator = true };

    public static IReadOnlyList<OptionalCodec> All { get; } =
    [
        HeicInput, HeicOutput, JxlInput, JxlOutput, PdfInput, FastAvifInput, FastAvifOutput, FastHeicInput,
        FastWebp, FastPng, VideoInput,
    ];

    /// <summary>Whether the format also works without this codec, but more slowly.</summary>
    public bool IsAccelerator { get; private init; }

    /// <summary>The first usable version, if distributions have older ones that a kernel ignores.</summary>
    public string? OldestVersion { get; private init; }

    /// <summary>Returns the text of a frame that precedes the hello frame and announces a codec.</summary>
    /// <param name="codec">The codec that the kernel loads next, or null if it has finished loading one.</param>
    public static string FormatAnnouncement(OptionalCodec? codec) => AnnouncementPrefix + codec?.Name;

    /// <summary>Parses the output of <see cref="FormatAnnouncement"/>. Returns false for any other text.</summary>
    public static bool TryParseAnnouncement(string text, out OptionalCodec? codec)
    {
        codec = All.FirstOrDefault(one => text == FormatAnnouncement(one));
        return text.StartsWith(AnnouncementPrefix, StringComparison.Ordinal);
    }
}
