using System.Text.Json;
using Millrace.Imaging.Formats;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// What follows from the text by which a kernel tells its parts (<see cref="KernelHello.Build"/>): some formats need
/// one that is the operator's to install.
/// </summary>
public static class KernelBuild
{
    private static readonly (ImageFormat Format, string Part, string Install, string InstallEncoder)[] Parts =
    [
        (ImageFormat.Heic, "libheif",
            "apt-get install libheif1 libde265-0 (from Debian 13 and Ubuntu 24.04 on libheif1 "
            + "libheif-plugin-libde265)",
            "apt-get install libheif1 (from Debian 13 and Ubuntu 24.04 on libheif1 libheif-plugin-x265)"),
        (ImageFormat.Jxl, "libjxl", InstallJxl, InstallJxl),
    ];

    private const string InstallJxl = "apt-get install libjxl0.7 (on Debian 13 libjxl0.11)";

    /// <summary>The formats that all of these builds read.</summary>
    public static IReadOnlyList<ImageFormat> Read(IReadOnlyList<string> builds) =>
        [.. ImageFormats.All.Where(format => builds.All(build => Reads(build, format)))];

    /// <summary>The formats that all of these builds write.</summary>
    public static IReadOnlyList<ImageFormat> Written(IReadOnlyList<string> builds) =>
        [.. ImageFormats.Written.Where(format => CanWrite(builds, format))];

    /// <summary>Whether all of these builds write a format.</summary>
    public static bool CanWrite(IReadOnlyList<string> builds, ImageFormat format) =>
        builds.All(build => Writes(build, format));

    /// <summary>What one who wants a format read has to do on a machine whose kernels cannot.</summary>
    /// <exception cref="InvalidOperationException">All kernels read it.</exception>
    public static string Install(ImageFormat format) => Parts.Single(part => part.Format == format).Install;

    /// <summary>What one who wants a format written has to do on a machine whose kernels cannot.</summary>
    /// <exception cref="InvalidOperationException">All kernels write it.</exception>
    public static string InstallEncoder(ImageFormat format) =>
        Parts.Single(part => part.Format == format).InstallEncoder;

    /// <summary>Why a format is not written, and who can change that.</summary>
    /// <exception cref="InvalidOperationException">All kernels write it.</exception>
    public static string NotWritten(ImageFormat format) =>
        $"{format.Title()} is not written here until the operator has installed its encoder: "
        + InstallEncoder(format) + ".";

    /// <summary>How a build says that it writes a format that not all do.</summary>
    public static string WritesPart(ImageFormat format) => "writes " + format.Name();

    /// <summary>Writes the property <c>formats</c>: what these builds read, and what they write.</summary>
    public static void WriteFormats(Utf8JsonWriter writer, IReadOnlyList<string> builds)
    {
        writer.WriteStartObject("formats");
        Write(writer, "read", Read(builds));
        Write(writer, "written", Written(builds));
        writer.WriteEndObject();
    }

    private static bool Reads(string build, ImageFormat format) =>
        Parts.All(part => part.Format != format || build.Contains(part.Part, StringComparison.Ordinal));

    // Kernels of before read these formats, and did not write them.
    private static bool Writes(string build, ImageFormat format) =>
        Parts.All(part => part.Format != format || build.Contains(WritesPart(format), StringComparison.Ordinal));

    private static void Write(Utf8JsonWriter writer, string name, IReadOnlyList<ImageFormat> formats)
    {
        writer.WriteStartArray(name);
        foreach (var format in formats) writer.WriteStringValue(format.Name());
        writer.WriteEndArray();
    }
}
