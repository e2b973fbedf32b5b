using System.Runtime.Versioning;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>A copy of the kernel in which stand-ins replace libheif, libjxl and PDFium.</summary>
[SupportedOSPlatform("linux")]
internal sealed class ReplacedLibraries : IDisposable
{
    private static readonly ExternalTool Gcc = new("gcc", "gcc");

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("millrace-libraries-");

    /// <param name="heif">The content of the file that replaces libheif.</param>
    /// <param name="jxl">The content of the files that replace every version of libjxl.</param>
    /// <param name="pdfium">The content of the file that replaces PDFium, or null to keep PDFium.</param>
    public ReplacedLibraries(byte[] heif, byte[] jxl, byte[]? pdfium)
    {
        File.WriteAllBytes(Locate("libheif.so.1"), heif);
        foreach (var minor in Enumerable.Range(7, 14)) File.WriteAllBytes(Locate($"libjxl.so.0.{minor}"), jxl);
        var original = Path.GetDirectoryName(TestFiles.ProductionKernel)!;
        foreach (var file in Directory.EnumerateFiles(original, "*", SearchOption.AllDirectories))
        {
            var copy = Locate(Path.GetRelativePath(original, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            if (pdfium is not null && Path.GetFileName(file) == "libpdfium.so") File.WriteAllBytes(copy, pdfium);
            else if (Path.GetExtension(file) == ".so") File.CreateSymbolicLink(copy, file);
            else File.Copy(file, copy);
        }
    }

    /// <summary>Compiles C source code to a shared library.</summary>
    public static byte[] Compile(ReadOnlySpan<byte> source) =>
        Gcc.Run(source.ToArray(), "a.c", "a.so", "-shared", "-fPIC", "a.c", "-o", "a.so");

    /// <summary>Replaces another library of the system.</summary>
    public void Replace(string name, byte[] content) => File.WriteAllBytes(Locate(name), content);

    public Task<RunningPool> StartAsync()
    {
        var program = KernelProgram.Find(Locate(Path.GetFileName(TestFiles.ProductionKernel)));
        var script = Locate("start");
        File.WriteAllText(
            script,
            $"#!/bin/sh\nLD_LIBRARY_PATH='{_directory.FullName}' exec '{program.Path}' "
            + $"{string.Join(' ', program.Arguments.Select(argument => $"'{argument}'"))} \"$@\"\n");
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return RunningPool.StartAsync(new KernelPoolOptions
        {
            Kernels = 1,
            KernelPath = script,
            StartTimeout = TimeSpan.FromMinutes(2),
        });
    }

    public void Dispose() => _directory.Delete(recursive: true);

    private string Locate(string name) => Path.Combine(_directory.FullName, name);
}
