namespace Millrace.Edge.Http.Health;

/// <summary>
/// Provides the kernel builds of the connected workers, which determine the supported input and output formats.
/// </summary>
internal interface IWorkerBuilds
{
    /// <summary>The distinct kernel builds of the connected workers.</summary>
    IReadOnlyList<string> Builds { get; }
}
