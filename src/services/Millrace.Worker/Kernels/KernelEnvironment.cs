using Millrace.Imaging.KernelProtocol;

namespace Millrace.Worker.Kernels;

/// <summary>
/// The complete environment of a kernel. It contains only constants, so a compromised kernel cannot read the service's
/// secrets from it. The .NET diagnostics port, profile-guided optimization and libvips warnings are disabled; errors
/// are reported in the reply instead. There is a single malloc arena, because all threads work on the same image and
/// each additional arena would retain its own peak allocation.
/// </summary>
internal static class KernelEnvironment
{
    /// <summary>The stacks of <see cref="FixedThreads"/>, which count toward RLIMIT_DATA even if unused.</summary>
    public const long StackBytes = 64L << 20;

    private const string FaultSwitch = "MILLRACE_KERNEL_FAULTS";

    /// <summary>
    /// Prevents libvips from using temporary files for random access to images over 100 MB, because the sandbox does
    /// not allow opening files.
    /// </summary>
    private const string DisableTempFiles = "VIPS_DISC_THRESHOLD=1024g";

    /// <summary>
    /// Gives libvips a fixed set of threads. By default, a thread exits after 15 idle seconds, and a task that arrives
    /// at that moment never runs. A conversion needs three threads, plus one for each nested evaluation.
    /// </summary>
    private const string FixedThreads = "VIPS_MAX_THREADS=8";

    /// <summary>
    /// glibc malloc tuning that reduces page faults: use transparent huge pages where available, and retain up to 64
    /// MiB of freed memory for the next image. Other C libraries and older glibc versions ignore these variables.
    /// One arena keeps that memory from being retained per thread. The thresholds are separate variables, because
    /// glibc modifies a list in GLIBC_TUNABLES while parsing it, after which /proc no longer shows the list.
    /// </summary>
    private static readonly string[] MallocTuning =
    [
        "GLIBC_TUNABLES=glibc.malloc.hugetlb=1", "MALLOC_ARENA_MAX=1", "MALLOC_MMAP_THRESHOLD_=33554432",
        "MALLOC_TRIM_THRESHOLD_=67108864",
    ];

    /// <summary>
    /// Makes the garbage collector reuse memory sooner. By default, it lets garbage grow with the processor's cache. It
    /// also returns the pages of its large object heap after each collection, so a source image of up to 1 MiB is kept
    /// out of that heap. The values are hexadecimal.
    /// </summary>
    private static readonly string[] HeapTuning =
        ["DOTNET_GCgen0size=400000", "DOTNET_GCConserveMemory=7", "DOTNET_GCLOHThreshold=100000"];

    /// <summary>Returns the variables in the form <c>NAME=value</c>.</summary>
    /// <param name="faults">The fault injection setting for test builds of the kernel, or null to omit it.</param>
    /// <param name="skippedCodecs">The names of the optional codecs that the kernel must not load.</param>
    public static IReadOnlyList<string> GetVariables(string? faults, IReadOnlyCollection<string>? skippedCodecs = null)
    {
        string[] always =
        [
            "DOTNET_EnableDiagnostics=0", "DOTNET_TieredPGO=0", .. HeapTuning, .. MallocTuning, "LC_ALL=C",
            "VIPS_WARNING=0", DisableTempFiles, FixedThreads,
        ];
        if (skippedCodecs is { Count: > 0 })
            always = [.. always, $"{OptionalCodec.SkipVariable}={string.Join(',', skippedCodecs)}"];
        return faults is null ? always : [.. always, $"{FaultSwitch}={faults}"];
    }
}
