namespace Millrace.Edge.Admission.State;

/// <summary>Derives an edge's limits from the capacity of its workers and from its own memory.</summary>
/// <param name="MemoryBytes">The memory that is available to the edge process.</param>
/// <param name="ConnectionsMax">The maximum number of client connections.</param>
public sealed record AdmissionSizing(long MemoryBytes, int ConnectionsMax)
{
    /// <summary>The fraction of the edge's memory that request bodies may use.</summary>
    public const double MemoryShare = 0.25;

    /// <summary>The memory that is assumed per request when the request limit is derived from memory.</summary>
    public const long TypicalRequestBytes = 256 << 10;

    // The byte limit allows for bodies that are much larger than the typical one.
    private const long BytesPerRequest = 2 << 20;

    // The largest source image and a small watermark.
    private const long BytesMin = 33 << 20;

    // What a single server needs for itself and one kernel.
    private const long ReservedBytes = 160 << 20;

    // The request limit of an edge with few workers, if each of those requests leaves it this much memory. Besides its
    // body, a request needs socket buffers and a result, and the kernels may share the memory.
    private const int FewWorkersRequests = 256;
    private const long MemoryPerRequest = 3 << 20;

    // Some connections must remain for cache hits and for the responses that reject a request.
    private const double ConnectionShare = 0.75;

    // The amount of work that may wait for a kernel, over all edges of the region.
    private static readonly TimeSpan Backlog = TimeSpan.FromSeconds(1);

    // Used until the first conversion has been measured.
    private static readonly TimeSpan AssumedConversion = TimeSpan.FromMilliseconds(100);

    /// <summary>The request limit that the operator has set, or null to derive the limit.</summary>
    public int? RequestsMax { get; init; }

    /// <summary>The byte limit that the operator has set, or null to derive the limit.</summary>
    public long? BytesMax { get; init; }

    /// <summary>The number of kernels that the operator has set for this edge, or null to use the workers'.</summary>
    public int? Lanes { get; init; }

    private int RequestsMin => (int)Math.Clamp(MemoryBytes / MemoryPerRequest, 1, FewWorkersRequests);

    private long SpareBytes => Math.Min((long)(MemoryBytes * MemoryShare), MemoryBytes - ReservedBytes);

    private long BodyBytesMax => Math.Max(BytesMin, SpareBytes);

    /// <summary>The highest derived request limit that the edge's memory and connections allow.</summary>
    public int RequestsCeiling => (int)Math.Max(
        RequestsMin, Math.Min(BodyBytesMax / TypicalRequestBytes, ConnectionsMax * ConnectionShare));

    /// <summary>Computes the limits.</summary>
    /// <param name="kernels">The kernels of all workers, or null while that number is not known.</param>
    /// <param name="edges">The number of edges that share the workers, at least 1.</param>
    /// <param name="meanConversion">The average conversion time, or zero if none has been measured.</param>
    public AdmissionLimits GetLimits(int? kernels, int edges, TimeSpan meanConversion)
    {
        var lanes = Math.Max(1, Lanes ?? kernels ?? RequestsCeiling);
        var requests = RequestsMax ?? DeriveRequests(lanes, Lanes is null ? edges : 1, meanConversion);
        var bytes = BytesMax ?? Math.Min(Math.Max(requests, RequestsMin) * BytesPerRequest, BodyBytesMax);
        return new(requests, bytes, lanes);
    }

    // One edge can occupy every kernel, because the other edges may be down or receive no traffic. Only the backlog is
    // divided among the edges, so that adding edges does not lengthen the queue.
    private int DeriveRequests(int kernels, int edges, TimeSpan meanConversion)
    {
        var conversion = meanConversion > TimeSpan.Zero ? meanConversion : AssumedConversion;
        var waiting = (double)kernels / edges * Math.Max(1, Backlog / conversion);
        return (int)Math.Clamp(Math.Ceiling(kernels + waiting), RequestsMin, RequestsCeiling);
    }
}
