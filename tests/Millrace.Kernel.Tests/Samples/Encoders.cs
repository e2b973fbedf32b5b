using System.Diagnostics;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Runs the system's command-line encoders for formats that the test packages cannot write.</summary>
internal static class Encoders
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Encodes HEIC with libheif and x265. The output is lossless if no arguments are given.</summary>
    public static byte[] Heic(byte[] png, params string[] arguments) => Run(
        "heif-enc", "libheif-examples", png, ".heic",
        arguments.Length > 0 ? arguments : ["-L", "-p", "chroma=444", "--matrix_coefficients=0"],
        (from, to) => [from, "-o", to]);

    /// <summary>Encodes JPEG XL with libjxl. The output is lossless if no arguments are given.</summary>
    public static byte[] Jxl(byte[] png, params string[] arguments) => Run(
        "cjxl", "libjxl-tools", png, ".jxl", arguments.Length > 0 ? arguments : ["-d", "0"], (from, to) => [from, to]);

    private static byte[] Run(
        string program, string package, byte[] png, string extension, string[] arguments,
        Func<string, string, string[]> files)
    {
        var folder = Directory.CreateTempSubdirectory("millrace-encoder-");
        try
        {
            var (from, to) = (Path.Combine(folder.FullName, "a.png"), Path.Combine(folder.FullName, "a" + extension));
            File.WriteAllBytes(from, png);
            using var process = Start(program, package, [.. arguments, .. files(from, to)]);
            var errors = process.StandardError.ReadToEnd();
            Assert.True(process.WaitForExit(Timeout), program + " timed out.");
            Assert.True(process.ExitCode == 0, $"{program}: {errors}");
            return File.ReadAllBytes(to);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static Process Start(string program, string package, string[] arguments)
    {
        try
        {
            return Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            throw new InvalidOperationException(
                $"{program} is not installed. Run 'apt-get install {package}' or './dev engines'.", exception);
        }
    }
}
