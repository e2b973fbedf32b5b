using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Admission;

/// <summary>Concurrency limits for one edge. Configuration section: <c>Edge:Admission</c>.</summary>
public sealed record AdmissionOptions
{
    public const string Section = "Edge:Admission";

    /// <summary>
    /// Maximum number of concurrent requests, counted from admission until the end of the response. Range: 1 to
    /// 100,000. Default: 256, which is about 2 s of work for two cores.
    /// </summary>
    [Range(1, 100_000)]
    public int RequestsMax { get; init; } = 256;

    /// <summary>
    /// Maximum total size, in bytes, of the request bodies that are buffered or reserved. A larger body is never
    /// admitted, so set this above the image size limit. Range: 1 MiB to 1 TiB. Default: 512 MiB (16 images of the
    /// maximum size or 2,000 of average size). With less than 2 GiB of memory, the default is a quarter of the memory,
    /// but at least 64 MiB.
    /// </summary>
    [Range(1L << 20, 1L << 40)]
    public long BytesMax { get; init; } = Math.Min(
        512L << 20, Math.Max(64L << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4));

    /// <summary>
    /// Number of conversions that the workers behind this edge run in parallel, used to estimate wait times. The
    /// <c>--kernels</c> option of <c>millrace serve</c> overrides this setting. Range: 1 to 10,000. Default: the number
    /// of processors.
    /// </summary>
    [Range(1, 10_000)]
    public int Lanes { get; init; } = Environment.ProcessorCount;
}
