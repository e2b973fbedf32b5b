using Millrace.Core.Identity;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Ports;

namespace Millrace.Simulation.Processes;

/// <summary>
/// Checks API key lookups. An edge must accept a valid key once it has applied the key's revision, and must reject a
/// revoked key once it has applied the revocation.
/// </summary>
internal sealed class KeyChecker(InvariantChecker checker, SimManagement management)
{
    private readonly Dictionary<KeyHash, long> _revoked = [];
    private readonly Dictionary<KeyHash, long> _created = [];

    /// <summary>Records that a key was created.</summary>
    public void RecordCreated(KeyHash hash) => _created[hash] = management.Revision;

    /// <summary>Records that a key was revoked.</summary>
    public void Revoked(KeyHash hash) => _revoked[hash] = management.Revision;

    /// <summary>Checks the result of a key lookup.</summary>
    /// <param name="edge">The name of the edge.</param>
    /// <param name="table">The identity table that the edge used.</param>
    /// <param name="standing">The result of the lookup.</param>
    public void CheckLookup(string edge, KeyHash hash, IdentityTable table, KeyStatus standing)
    {
        var isMade = _created.TryGetValue(hash, out var made) && table.AppliedRevision >= made;
        var isRevoked = _revoked.TryGetValue(hash, out var revoked);
        if (isMade && !isRevoked && standing != KeyStatus.Live)
        {
            checker.ReportViolation(
                "key", $"{edge} at revision {table.AppliedRevision} rejected a valid key from {made}: {standing}");
        }
        if (isRevoked && table.AppliedRevision >= revoked && standing == KeyStatus.Live)
        {
            checker.ReportViolation(
                "key", $"{edge} at revision {table.AppliedRevision} accepted a key revoked at {revoked}");
        }
    }
}
