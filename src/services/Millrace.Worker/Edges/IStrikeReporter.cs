using Millrace.Core.Poison;

namespace Millrace.Worker.Edges;

/// <summary>
/// Reports strikes directly to remote edges, which may read the poison ledger later than this worker does. A single
/// server has no reporter, because its edge and its worker share one ledger.
/// </summary>
internal interface IStrikeReporter
{
    /// <summary>Waits until every connected edge counts the strikes, has failed or has timed out.</summary>
    Task ReportAsync(IReadOnlyList<Strike> strikes);
}
