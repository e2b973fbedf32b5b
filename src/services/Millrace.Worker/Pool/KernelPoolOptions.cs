using System.ComponentModel.DataAnnotations;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>Specifies what happens when a kernel sandbox feature is unavailable on this machine.</summary>
public enum SandboxRequirement
{
    /// <summary>The service fails to start.</summary>
    Required,

    /// <summary>The service starts and logs a warning that lists the missing features.</summary>
    BestEffort,

    /// <summary>The service fails to start without the system call filter, and warns about other features.</summary>
    FilterRequired,
}

/// <summary>
/// The size of the kernel pool and the resource limits per image, from the configuration section <c>Worker:Pool</c>.
/// </summary>
public sealed record KernelPoolOptions
{
    public const string Section = "Worker:Pool";

    /// <summary>The highest value of <see cref="Kernels"/>.</summary>
    public const int KernelsLimit = 1024;

    private const long MemoryBytesDefault = 1L << 30;
    private const long LargeMemoryBytesDefault = 3L << 30;
    private const long TotalMemoryBytesMin = 64L << 20;
    private const int LargeTimeoutFactor = 4;

    // An image's estimated memory may be up to five sixths of the kernel's limit. The rest covers the runtime and
    // estimation errors.
    private const int MemoryParts = 6;

    /// <summary>
    /// Number of images converted concurrently. The <c>--kernels</c> option overrides this setting. If it is set, all
    /// kernels start with the service and keep running. Range: 1 to 1,024. Default: kernels start on demand, up to the
    /// number of processors plus one, one per 80 MiB of <see cref="TotalMemoryBytesMax"/>, and what the limit on tasks
    /// allows.
    /// </summary>
    [Range(1, KernelsLimit)] public int? Kernels { get; init; }

    /// <summary>The number of images that can be converted concurrently.</summary>
    public int KernelsMax => Kernels ?? PoolSizing.GetDefaultKernels(this);

    /// <summary>
    /// Number of additional warm kernels that replace a crashed kernel immediately. Range: 1 to 64. Default: 1.
    /// </summary>
    [Range(1, 64)] public int Spares { get; init; } = 1;

    /// <summary>
    /// Maximum number of images waiting for a kernel. Applies only to <c>millrace convert</c>. Range: 0 to 100,000.
    /// Default: 256, which is about two seconds of work for two kernels.
    /// </summary>
    [Range(0, 100_000)] public int QueueMax { get; init; } = 256;

    /// <summary>
    /// Maximum time that an image waits for a kernel. Range: 10 ms to 5 minutes. Default: 10 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:05:00")]
    public TimeSpan QueueTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Maximum number of images that wait to be converted in isolation, in a quarantine kernel, because they may cause
    /// a crash. Each waiting image may be held in memory. Range: 0 to 10,000. Default: 16.
    /// </summary>
    [Range(0, 10_000)] public int QuarantineQueueMax { get; init; } = 16;

    /// <summary>
    /// The number of concurrent quarantine kernels, in addition to the regular kernels: a quarter of
    /// <see cref="KernelsMax"/>, and at least 1.
    /// </summary>
    public int QuarantineKernels => PoolSizing.GetQuarantineKernels(KernelsMax);

    /// <summary>
    /// CPU time that a kernel may spend on one image before it is killed. The limit is four times as high if the source
    /// image or the result exceeds 12.5 megapixels. A kernel that makes no progress for the configured time is also
    /// killed. When a kernel produces up to four results of a job in one call, the limit applies to each result. Range:
    /// 50 ms to 10 minutes. Default: 20 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:10:00")]
    public TimeSpan ConversionTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Maximum wall-clock time for one image, which matters when the machine is too busy to give the kernel CPU time.
    /// The kernel is then killed, and the image is requeued without a crash being counted against it. Range: 1 second
    /// to 1 hour. Default: 2 minutes, which is four times as long as clients wait.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan ConversionElapsedMax { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Resident memory at which a kernel is killed, in bytes. The libraries, which all kernels share, do not count.
    /// Range: 64 MiB to 64 GiB. Default: 1 GiB, capped at <see cref="TotalMemoryBytesMax"/>.
    /// </summary>
    [Range(64L << 20, 64L << 30)] public long MemoryBytesMax { get; init; } = MemoryBytesDefault;

    /// <summary>
    /// Resident memory at which a kernel is killed if the source image or the result exceeds 12.5 megapixels, in bytes.
    /// A 50-megapixel image needs 1.4 GiB as AVIF and 2.2 GiB as lossless AVIF. Range: 64 MiB to 64 GiB. Default: the
    /// value of <see cref="MemoryBytesMax"/> if that is changed; otherwise 3 GiB, capped at
    /// <see cref="TotalMemoryBytesMax"/>.
    /// </summary>
    [Range(64L << 20, 64L << 30)] public long? LargeMemoryBytesMax { get; init; }

    /// <summary>
    /// Total memory for all kernels, in bytes. This value divided by the limit for large images gives the number of
    /// results over 12.5 megapixels that are produced concurrently (at least one); further such conversions wait.
    /// Range: 64 MiB to 64 TiB. Default: 80% of the machine's memory or 60% of the container's limit, which leaves the
    /// rest for the server.
    /// </summary>
    [Range(TotalMemoryBytesMin, 64L << 40)]
    public long TotalMemoryBytesMax { get; init; } =
        Math.Max(TotalMemoryBytesMin, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 5 * 4);

    /// <summary>
    /// Number of images after which a kernel is replaced with a new process. Range: 1 to 1,000,000. Default: 10,000.
    /// Starting a kernel takes as much CPU time as 30 to 150 small images.
    /// </summary>
    [Range(1, 1_000_000)] public int RecycleAfter { get; init; } = 10_000;

    /// <summary>
    /// Resident memory above which an idle kernel is replaced with a new process, in bytes. Range: 16 MiB to 64 GiB.
    /// Default: 384 MiB.
    /// </summary>
    [Range(16L << 20, 64L << 30)] public long RecycleBytes { get; init; } = 384L << 20;

    /// <summary>
    /// Timeout for starting and warming up a kernel. Range: 1 second to 5 minutes. Default: 30 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Maximum time that shutdown waits for running conversions. Range: 0 to 10 minutes. Default: 25 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(25);

    /// <summary>
    /// Maximum size of an encoded result, in bytes. Range: 1 KiB to 1 GiB. Default: 256 MiB, which fits an
    /// incompressible 50-megapixel PNG.
    /// </summary>
    [Range(1L << 10, 1L << 30)] public long ResultBytesMax { get; init; } = 256L << 20;

    /// <summary>
    /// Behavior when the kernel sandbox is incomplete. With <c>Required</c>, the service fails to start. With
    /// <c>BestEffort</c>, it starts and logs a warning. With <c>FilterRequired</c>, it fails only without the system
    /// call filter. <c>--sandbox best-effort</c> overrides this setting, but <c>--sandbox required</c> does not.
    /// Default: <c>Required</c>.
    /// </summary>
    public SandboxRequirement Sandbox { get; init; }

    /// <summary>
    /// Path of the kernel executable or assembly. If not set, the kernel shipped with the service is used.
    /// </summary>
    public string? KernelPath { get; init; }

    /// <summary>
    /// Fault injection setting passed to kernels. Only test builds of the kernel accept it. The environment variable
    /// <c>MILLRACE_KERNEL_FAULTS</c> overrides this setting. Not set by default.
    /// </summary>
    public string? FaultSwitch { get; init; }

    /// <summary>
    /// The number of large results that may be produced concurrently, assuming that each uses its full memory limit. At
    /// most <see cref="KernelsMax"/>.
    /// </summary>
    internal int LargeResultsMax =>
        (int)Math.Clamp(TotalMemoryBytesMax / GetKernelLimits(isLarge: true).MemoryBytes, 1, KernelsMax);

    /// <summary>
    /// The number of kernels that are started concurrently. More would only compete for the processors, and
    /// could exceed <see cref="StartTimeout"/> together.
    /// </summary>
    internal int ConcurrentStarts { get; init; } = Environment.ProcessorCount + 2;

    /// <summary>
    /// The number of kernels that are replaced concurrently: one for every eight kernels, so that a large pool recovers
    /// from crashes as quickly as a small one.
    /// </summary>
    internal int ConcurrentReplacements => Math.Clamp(KernelsMax / 8, 1, ConcurrentStarts);

    /// <summary>The memory cgroup that the kernels share with this process.</summary>
    internal MemoryCgroup Group { get; init; } = MemoryCgroup.Current;

    internal TaskLimit? TaskLimit { get; init; } = TaskLimit.Current;

    internal int Processors { get; init; } = Environment.ProcessorCount;

    /// <summary>A kernel that is not needed is retired after one to two of these periods.</summary>
    internal TimeSpan IdlePeriod { get; init; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="Imaging.KernelProtocol.KernelSettings.Formats"/>
    internal FormatSet Formats { get; private init; }

    /// <summary>Returns options for kernels that load only some formats, or all for an empty set.</summary>
    public KernelPoolOptions LimitFormats(FormatSet formats) => this with { Formats = formats };

    /// <summary>Returns the resource limits for one image.</summary>
    /// <param name="isLarge">Whether the source image or the result exceeds 12.5 megapixels.</param>
    internal KernelLimits GetKernelLimits(bool isLarge) => new(
        isLarge ? LargeTimeoutFactor * ConversionTimeout : ConversionTimeout,
        ConversionTimeout,
        ConversionElapsedMax,
        isLarge ? LargeMemoryBytes : UsualMemoryBytes);

    /// <summary>Returns the memory that a kernel needs for the largest allowed image.</summary>
    internal static long GetMemoryForLargestImage(ImageLimits limits) =>
        limits.MemoryBytesMax / (MemoryParts - 1) * MemoryParts;

    /// <summary>
    /// Returns the image limits for kernels. The memory limit is lowered to what a kernel has, so that an oversized
    /// image gets a specific error instead of crashing the kernel.
    /// </summary>
    internal ImageLimits GetEffectiveImageLimits(ImageLimits limits) => limits with
    {
        MemoryBytesMax = Math.Min(limits.MemoryBytesMax, LargeMemoryBytes / MemoryParts * (MemoryParts - 1)),
    };

    private long UsualMemoryBytes =>
        MemoryBytesMax == MemoryBytesDefault ? Math.Min(MemoryBytesDefault, TotalMemoryBytesMax) : MemoryBytesMax;

    private long LargeMemoryBytes => Math.Max(
        UsualMemoryBytes,
        LargeMemoryBytesMax ?? (MemoryBytesMax == MemoryBytesDefault
            ? Math.Min(LargeMemoryBytesDefault, TotalMemoryBytesMax)
            : MemoryBytesMax));
}
