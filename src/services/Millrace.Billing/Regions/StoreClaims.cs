using System.Security.Cryptography;
using Millrace.Billing.Raw;
using Millrace.Core.Objects;

namespace Millrace.Billing.Regions;

/// <summary>
/// The object that assigns a usage store to one seal log. The claim also identifies the store, which its URL cannot do:
/// one store can have several URLs, and a bucket can be replaced by an empty one.
/// </summary>
/// <param name="Log">The random ID of the seal log that bills the store's usage.</param>
/// <param name="Source">The store's name in that log. See <see cref="UsageSource"/>.</param>
internal sealed record StoreClaim(string Log, string Source);

/// <summary>Reads and creates the claims that prevent two seal logs from billing the same installation.</summary>
internal static class StoreClaims
{
    private const int LogIdDigits = 32;

    /// <summary>Returns the claim of billing's own store, or null if it has none.</summary>
    /// <exception cref="InvalidDataException">Another seal log bills the store.</exception>
    public static async Task<StoreClaim?> ReadOwnAsync(IObjectStore own, CancellationToken cancellationToken)
    {
        var claim = await ReadAsync(own, cancellationToken);
        if (claim is not { Source.Length: > 0 }) return claim;
        throw new InvalidDataException(
            $"The Storage section names the usage store of region {claim.Source}, which is billed from another object "
            + "store. A second billing log would repeat invoice numbers. Use the Storage section of the installation's "
            + "billing service.");
    }

    /// <summary>Claims billing's own store, unless the installation already has a seal log elsewhere.</summary>
    /// <exception cref="InvalidDataException">Another seal log bills one of the regions.</exception>
    public static async Task<StoreClaim> ClaimOwnAsync(
        IObjectStore own, IReadOnlyList<BillingRegion> regions, CancellationToken cancellationToken)
    {
        try
        {
            if (!await HasSealsAsync(own, cancellationToken))
                await Task.WhenAll(regions.Select(region => RejectIfBilledAsync(region, cancellationToken)));
        }
        catch (InvalidDataException)
        {
            // Another process with the same store may have claimed the regions since the caller found no claim.
            if (await ReadOwnAsync(own, cancellationToken) is { } concurrent) return concurrent;
            throw;
        }
        var claim = new StoreClaim(RandomNumberGenerator.GetHexString(LogIdDigits, lowercase: true), "");
        await own.PutAsync(BillingKeys.Claim, RegionSerializer.Write(claim), PutMode.Create, cancellationToken);
        return await ReadOwnAsync(own, cancellationToken) ?? throw CreateUnreadableException();
    }

    /// <summary>Returns the source that a region's store is known as, or null if the store has no claim.</summary>
    /// <param name="claimAs">The source name with which to claim an unclaimed store, or null to leave it.</param>
    /// <exception cref="InvalidDataException">Another seal log bills the store.</exception>
    /// <exception cref="ObjectStoreException">A request to the region's store failed.</exception>
    public static async Task<UsageSource?> IdentifyAsync(
        BillingRegion region, string log, string? claimAs, CancellationToken cancellationToken)
    {
        var claim = await ReadAsync(region.Store, cancellationToken);
        if (claim is null)
        {
            if (await HasSealsAsync(region.Store, cancellationToken)) throw CreateConflictException(region);
            if (claimAs is null) return null;
            var bytes = RegionSerializer.Write(new StoreClaim(log, claimAs));
            await region.Store.PutAsync(BillingKeys.Claim, bytes, PutMode.Create, cancellationToken);
            claim = await ReadAsync(region.Store, cancellationToken) ?? throw CreateUnreadableException();
        }
        return claim.Log == log ? new UsageSource(claim.Source) : throw CreateConflictException(region);
    }

    private static async Task RejectIfBilledAsync(BillingRegion region, CancellationToken cancellationToken)
    {
        try
        {
            await IdentifyAsync(region, log: "", claimAs: null, cancellationToken);
        }
        catch (ObjectStoreException)
        {
            // The survey reports the region, and no hour is sealed until its store has been checked.
        }
    }

    private static Task<StoreClaim?> ReadAsync(IObjectStore store, CancellationToken cancellationToken) =>
        RegionSerializer.ReadClaimAsync(store, cancellationToken);

    private static async Task<bool> HasSealsAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await store.HeadAsync(BillingKeys.Seal(1), cancellationToken) is not null;

    private static ObjectStoreException CreateUnreadableException() => new(
        ObjectStoreFault.Unavailable, $"'{BillingKeys.Claim}' was stored but cannot be read yet. Try again.");

    private static InvalidDataException CreateConflictException(BillingRegion region) => new(
        $"The usage store of region {region.Name} belongs to another billing log, and two logs would repeat invoice "
        + "numbers. Set the Storage section to the object store that contains the installation's invoices. If it "
        + "already is, stop the other billing service and follow 'Two billing logs' in docs/operate/billing.md.");
}
