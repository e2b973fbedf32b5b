using Millrace.Core.Identity;

namespace Millrace.Core.Status;

/// <summary>
/// The part of the management service that receives status reports. Edges initiate every exchange, because the
/// management service usually cannot reach them. Thread-safe.
/// </summary>
public interface IStatusReceiver
{
    /// <summary>Replaces the previous report of an edge.</summary>
    /// <returns>The images in the report that an operator has released from quarantine.</returns>
    /// <exception cref="IdentityFeedException">The management service is unreachable.</exception>
    ValueTask<IReadOnlyList<QuarantineRelease>> ReportAsync(
        IdentityReader reader, EdgeReport report, CancellationToken cancellationToken);
}

/// <summary>An operator's request to release an image from quarantine.</summary>
/// <param name="LastAt">
/// The time of the latest crash that the operator saw. The request does not apply after a later crash.
/// </param>
/// <param name="Operator">The operator's name, 1 to 64 characters.</param>
public sealed record QuarantineRelease(string Fingerprint, DateTimeOffset LastAt, string Operator);
