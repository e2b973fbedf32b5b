using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Admission;

/// <summary>Provides the current inputs of <see cref="AdmissionSizing"/>. Thread-safe.</summary>
/// <param name="memoryBytes">The edge's memory, or null for the memory that is available to this process.</param>
internal sealed class EdgeCapacity(
    AdmissionOptions options, int connectionsMax, AnnouncedKernels kernels, LiveEdges edges, long? memoryBytes = null)
{
    private readonly AdmissionSizing _sizing =
        new(memoryBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, connectionsMax)
        {
            RequestsMax = options.RequestsMax,
            BytesMax = options.BytesMax,
            Lanes = options.Lanes,
        };

    /// <summary>The number of edges in the region, at least 1.</summary>
    public int Edges => edges();

    /// <summary>Computes the limits for the workers and edges that are running now.</summary>
    public AdmissionLimits GetLimits(TimeSpan meanConversion) => _sizing.GetLimits(kernels(), edges(), meanConversion);
}

/// <summary>
/// Returns the number of edges that share a tenant's limits, at least 1. Called for every request, so it must not
/// block.
/// </summary>
internal delegate int LiveEdges();

/// <summary>
/// Returns the number of kernels that the connected workers have announced, or null while the workers are not known.
/// </summary>
internal delegate int? AnnouncedKernels();
