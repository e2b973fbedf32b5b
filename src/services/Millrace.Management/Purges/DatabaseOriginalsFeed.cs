using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Management.Store;

namespace Millrace.Management.Purges;

/// <summary>Handles the edges' requests about stored originals directly in the database.</summary>
internal sealed class DatabaseOriginalsFeed(DatabaseConnector database, PurgeRepository purges) : IOriginalsFeed
{
    private const string Actor = "millrace";

    // The purge is rejected if the tenant has been erased in the meantime, in which case nothing is left to purge.
    public async ValueTask PurgeAsync(
        IdentityReader reader, string tenant, string source, string tag, CancellationToken cancellationToken) =>
        await TranslateErrorsAsync(() => purges.AddAsync(
            Actor, tenant, new PurgeBody { Source = source, Tag = tag }, isRateLimited: false, cancellationToken));

    public async ValueTask<bool> IsErasedAsync(
        IdentityReader reader, string tenant, CancellationToken cancellationToken) =>
        await TranslateErrorsAsync(() => database.ReadAsync(
            db => db.Tenants.AnyAsync(row => row.Id == tenant && row.IsRemoved, cancellationToken)));

    private static async Task<T> TranslateErrorsAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (ManagementStoreException exception)
        {
            throw new IdentityFeedException(exception.Message, exception);
        }
    }
}
