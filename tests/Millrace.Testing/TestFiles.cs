using Millrace.Engines;

namespace Millrace.Testing;

/// <summary>Locates the photographs and executables that tests use.</summary>
internal static class TestFiles
{
    /// <summary>The root directory of the repository.</summary>
    public static string Root => Checkout.Root;

    // The engines and e2e suites compile the kernels to native code, as for a release.
    private static bool IsNative { get; } = Environment.GetEnvironmentVariable("TEST_NATIVE") == "1";

    /// <summary>The test build of the kernel, which supports fault injection.</summary>
    public static string FaultyKernel => IsNative ? NativeFaultyKernel : ManagedFaultyKernel;

    /// <summary>The test kernel as a managed .NET assembly.</summary>
    public static string ManagedFaultyKernel => Built("Millrace.Kernel.Faulty", "Millrace.Kernel.Faulty.dll");

    /// <summary>The test kernel as native code.</summary>
    public static string NativeFaultyKernel => Native("publish/Millrace.Kernel.Faulty/release/Millrace.Kernel.Faulty");

    /// <summary>The production kernel, which has no fault injection.</summary>
    public static string ProductionKernel => IsNative
        ? Native("publish/Millrace.Kernel/release/Millrace.Kernel")
        : Built("Millrace.Kernel", "Millrace.Kernel.dll");

    /// <summary>The millrace executable, with matching native or managed kernels next to it.</summary>
    public static string Executable => IsNative ? Native("millrace/millrace") : Built("Millrace", "millrace");

    /// <summary>The assembly of the process that tests kill. Its first argument selects the component.</summary>
    public static string Victim => Built("Millrace.Victim", "Millrace.Victim.dll");

    /// <summary>The assembly of the sample ASP.NET site.</summary>
    public static string SampleSite => Built("Millrace.SampleSite", "Millrace.SampleSite.dll");

    /// <summary>The file names of the 24 photographs, in ordinal order.</summary>
    public static IReadOnlyList<string> Photos { get; } =
        [.. new DirectoryInfo(Corpus).EnumerateFiles("*.jpg").Select(file => file.Name).Order(StringComparer.Ordinal)];

#if DEBUG
    private static string Configuration => "debug";
#else
    private static string Configuration => "release";
#endif

    private static string Corpus => Path.Combine(Root, "tests", "corpus");

    public static string PhotoPath(string name) => Path.Combine(Corpus, name);

    /// <summary>
    /// Returns a path in tests/Released, which holds data from the first release and the compatibility checks that use
    /// it.
    /// </summary>
    public static string Released(string name) => Path.Combine(Root, "tests", "Released", name);

    public static byte[] Photo(string name) => File.ReadAllBytes(PhotoPath(name));

    /// <summary>Writes a one-line report to a file in the artifacts directory.</summary>
    public static void Report(string name, string line)
    {
        var path = Path.Combine(Root, "artifacts", name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, line + "\n");
    }

    private static string Built(string project, string file) =>
        Existing(Path.Combine(Root, "artifacts", "bin", project, Configuration, file), "./dev build");

    private static string Native(string file) => Existing(Path.Combine(Root, "artifacts", "aot", file), "./dev native");

    private static string Existing(string path, string command) => File.Exists(path)
        ? path
        : throw new FileNotFoundException($"'{path}' does not exist. Run '{command}'.", path);
}
