using Millrace.Imaging.Formats;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// Determines the supported formats from a kernel's build string (<see cref="KernelHello.Build"/>). Some formats need
/// an optional library that the operator must install.
/// </summary>
public static class KernelBuild
{
    private static readonly (ImageFormat Format, string Part, string Install, string InstallEncoder)[] Parts =
    [
        (ImageFormat.Heic, "libheif",
            "apt-get install libheif1 libde265-0 (on Debian 13, Ubuntu 24.04 and later: libheif1 "
            + "libheif-plugin-libde265)",
            "apt-get install libheif1 (on Debian 13, Ubuntu 24.04 and later: libheif1 libheif-plugin-x265)"),
        (ImageFormat.Jxl, "libjxl", InstallJxl, InstallJxl),
    ];

    /// <summary>The token in a build string that indicates that the bundled PDF library does not work.</summary>
    public const string NoPdfToken = "no pdf";

    /// <summary>The token in a build string that indicates that the kernel was built without the face model.</summary>
    public const string NoFacesToken = "no face model";

    /// <summary>The token in a build string that indicates that Thai is wrapped between words.</summary>
    public const string ThaiToken = "libthai";

    /// <summary>Tells the operator how to get the face model.</summary>
    public const string FaceModelAdvice = "install a release package, or run ./dev face-model and build again";

    /// <summary>The command that installs FFmpeg's libraries.</summary>
    public const string InstallVideo =
        "apt-get install libavformat59 libswscale6 (on Debian 13: libavformat61 libswscale8; "
        + "on Ubuntu 24.04: libavformat60 libswscale7; on Ubuntu 26.04: libavformat62 libswscale9)";

    private const string InstallJxl = "apt-get install libjxl0.7 (on Debian 13: libjxl0.11)";

    /// <summary>Returns the formats that all of the given builds can decode.</summary>
    public static IReadOnlyList<ImageFormat> GetInputFormats(IReadOnlyList<string> builds) =>
    [
        .. ImageFormats.All.Where(format => builds.All(build => HasDecoder(build, format))),
        .. builds.Count > 0 && builds.All(HasVideo) ? ImageFormats.Videos : [],
    ];

    /// <summary>Returns the formats that all of the given builds can encode.</summary>
    public static IReadOnlyList<ImageFormat> GetOutputFormats(IReadOnlyList<string> builds) =>
        [.. ImageFormats.OutputFormats.Where(format => CanWrite(builds, format))];

    /// <summary>Returns whether all of the given builds can encode a format.</summary>
    public static bool CanWrite(IReadOnlyList<string> builds, ImageFormat format) =>
        builds.All(build => HasEncoder(build, format));

    /// <summary>Returns the command that installs the decoder for a format.</summary>
    /// <exception cref="InvalidOperationException">The format needs no optional library.</exception>
    public static string GetDecoderInstallCommand(ImageFormat format) =>
        format == ImageFormat.Pdf ? "reinstall Millrace" : Parts.Single(part => part.Format == format).Install;

    /// <summary>Returns the command that installs the encoder for a format.</summary>
    /// <exception cref="InvalidOperationException">The format needs no optional library.</exception>
    public static string GetEncoderInstallCommand(ImageFormat format) =>
        Parts.Single(part => part.Format == format).InstallEncoder;

    /// <summary>Returns the error message for an output format whose encoder is not installed.</summary>
    /// <exception cref="InvalidOperationException">The format needs no optional library.</exception>
    public static string GetMissingEncoderMessage(ImageFormat format) =>
        $"{format.Title()} output is not available on this server. The operator must install the encoder: "
        + GetEncoderInstallCommand(format) + ".";

    /// <summary>Returns the token in a build string that indicates an optional encoder.</summary>
    public static string GetEncoderToken(ImageFormat format) => "writes " + format.Name();

    /// <summary>
    /// Returns the token in a build string that identifies the installed fonts, which affect the bytes of a result.
    /// </summary>
    /// <param name="fingerprint">A hash of the fonts, or null if there are none.</param>
    public static string GetFontsToken(string? fingerprint) =>
        fingerprint is null ? "no fonts" : "fonts " + fingerprint;

    private static bool HasVideo(string build) =>
        build.Contains(OptionalCodec.VideoInput.Library, StringComparison.Ordinal);

    private static bool HasDecoder(string build, ImageFormat format) => format == ImageFormat.Pdf
        ? !build.Contains(NoPdfToken, StringComparison.Ordinal)
        : Parts.All(part => part.Format != format || build.Contains(part.Part, StringComparison.Ordinal));

    // A kernel can have a library that it uses only for decoding, so the library's name proves nothing.
    private static bool HasEncoder(string build, ImageFormat format) =>
        Parts.All(part => part.Format != format || build.Contains(GetEncoderToken(format), StringComparison.Ordinal));
}
