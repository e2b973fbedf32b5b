namespace Millrace.Edge.Http.Health;

/// <summary>Knows which builds the region's workers have, and so what can be read and written.</summary>
internal interface IWorkerBuilds
{
    /// <summary>Builds of the kernels that live, each once.</summary>
    IReadOnlyList<string> Builds { get; }
}
