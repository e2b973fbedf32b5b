using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Preparation;
using Millrace.Identity.Following;
using Millrace.Originals;

namespace Millrace.Edge.UploadEvents;

/// <summary>
/// Prepares the sizes of a pending upload, publishes its event, and only then deletes it. Several edges can do this for
/// the same upload.
/// </summary>
/// <param name="identities">The known tenants, or null in open mode.</param>
internal sealed class UploadFinisher(
    IObjectStore store, PendingUploads pending, Preparer preparer, UploadEventPublisher publisher,
    OriginalLibraries libraries, TimeProvider time, IdentityCache? identities = null)
{
    // After this time, the event reports whatever still delays a size as its failure.
    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(1);

    /// <summary>Finishes an upload, or leaves it pending if its sizes are not ready in time.</summary>
    /// <param name="wait">How long to wait for the conversions.</param>
    /// <exception cref="IOException">The object store failed.</exception>
    public async Task FinishAsync(ObjectKey key, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (await pending.ReadAsync(key, cancellationToken) is not var (upload, since)) return;
        var isOverdue = time.GetUtcNow() - since > AgeMax;
        if (FindTenant(upload.Tenant) is not { } tenant) return;

        // This edge may not have heard of the tenant yet.
        if (tenant.Standing == KeyStatus.Absent && !isOverdue) return;
        if (tenant.Standing is KeyStatus.Live or KeyStatus.Suspended)
        {
            var prepared = await PrepareAsync(tenant, upload, wait, cancellationToken);
            if (prepared.Delays.Any() && !isOverdue) return;
            await publisher.PublishAsync(libraries.Select(tenant.Caller), upload, prepared, cancellationToken);
        }
        await store.DeleteAsync(key, cancellationToken);
    }

    // Returns null while the edge has no usable tenant data.
    private KeyLookupResult? FindTenant(string tenant) => identities is null
        ? new(KeyStatus.Live, new(tenant, null, KeyScopes.All, null, null))
        : identities.UsableTable?.FindTenant(tenant);

    private async Task<PreparationResult> PrepareAsync(
        KeyLookupResult tenant, StoredUpload upload, TimeSpan wait, CancellationToken cancellationToken)
    {
        var entries = upload.FollowUp.Prepare;
        if (tenant.Standing == KeyStatus.Suspended)
            return PreparationResult.Failed(entries, Problem.Create(ProblemKinds.TenantSuspended));
        var order = new PreparationOrder(tenant.Caller, upload.Original.Path, upload.Version, entries) { Wait = wait };
        return await preparer.PrepareAsync(order, cancellationToken);
    }
}
