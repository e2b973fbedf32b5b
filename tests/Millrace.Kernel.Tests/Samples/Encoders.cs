namespace Millrace.Kernel.Tests.Samples;

/// <summary>Runs the system's command-line encoders for formats that the test packages cannot write.</summary>
internal static class Encoders
{
    private static readonly ExternalTool HeifEnc = new("heif-enc", "libheif-examples");
    private static readonly ExternalTool Cjxl = new("cjxl", "libjxl-tools");

    /// <summary>Encodes HEIC with libheif and x265. The output is lossless if no arguments are given.</summary>
    public static byte[] Heic(byte[] png, params string[] arguments)
    {
        string[] options = arguments.Length > 0 ? arguments : ["-L", "-p", "chroma=444", "--matrix_coefficients=0"];
        return HeifEnc.Run(png, "a.png", "a.heic", [.. options, "a.png", "-o", "a.heic"]);
    }

    /// <summary>Encodes JPEG XL with libjxl. The output is lossless if no arguments are given.</summary>
    public static byte[] Jxl(byte[] png, params string[] arguments)
    {
        string[] options = arguments.Length > 0 ? arguments : ["-d", "0"];
        return Cjxl.Run(png, "a.png", "a.jxl", [.. options, "a.png", "a.jxl"]);
    }
}
