using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Admission;

/// <summary>Concurrency limits for one edge. Configuration section: <c>Edge:Admission</c>.</summary>
public sealed record AdmissionOptions
{
    public const string Section = "Edge:Admission";

    /// <summary>
    /// Maximum number of concurrent requests, counted from admission until the image is converted or stored. Range: 1
    /// to 100,000. Default: one request per kernel of the connected workers, plus this edge's share of one second of
    /// waiting work. The default is at least 256 with 1 GiB of memory or more, and is limited by memory and by
    /// <c>Edge:Serving:ConnectionsMax</c>.
    /// </summary>
    [Range(1, 100_000)]
    public int? RequestsMax { get; init; }

    /// <summary>
    /// Maximum total size, in bytes, of the buffers for request bodies. A larger body is never
    /// admitted, so set this above the image size limit. Range: 1 MiB to 1 TiB. Default: 2 MiB per allowed request,
    /// which is 512 MiB or more. The default is limited to a quarter of the memory, and to 33 MiB in a container
    /// with 256 MiB.
    /// </summary>
    [Range(1L << 20, 1L << 40)]
    public long? BytesMax { get; init; }

    /// <summary>
    /// Number of conversions that the workers behind this edge run in parallel, used to estimate wait times and to
    /// derive <c>RequestsMax</c>. The <c>--kernels</c> option of <c>millrace serve</c> overrides this setting. Range: 1
    /// to 10,000. Default: the number of kernels that the connected workers announce.
    /// </summary>
    [Range(1, 10_000)]
    public int? Lanes { get; init; }
}
