using ImageMagick;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Runs the system's command-line encoders for formats that the test packages cannot write.</summary>
internal static class Encoders
{
    private static readonly ExternalTool HeifEnc = new("heif-enc", "libheif-examples");
    private static readonly ExternalTool Cjxl = new("cjxl", "libjxl-tools");
    private static readonly ExternalTool Avifenc = new("avifenc", "libavif-bin");

    /// <summary>Encodes AVIF with libavif, without quantization. Several frames give an animation.</summary>
    public static byte[] Avif(IReadOnlyList<Raster> frames, string options)
    {
        (string Name, byte[] Png)[] files = [.. frames.Select((frame, i) => ($"{i}.png", frame.Encode(
            frame.Rgba.Chunk(4).All(pixel => pixel[3] == 255) ? MagickFormat.Png24 : MagickFormat.Png32)))];
        return Avifenc.RunOnFiles(files, "a.avif",
            [.. $"-s 10 --min 0 --max 0 --ignore-icc {options}".Split(' '), .. files.Select(file => file.Name),
                "a.avif"]);
    }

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
