using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Management.Store;

namespace Millrace.Management.Purges;

/// <summary>Handles the edges' requests about stored originals directly in the database.</summary>
internal sealed class DatabaseOriginalsFeed(DatabaseConnector database, PurgeRepository purges) : IOriginalsFeed
{
    public async ValueTask PurgeAsync(
        IdentityReader reader, string tenant, string source, string tag, CancellationToken cancellationToken) =>
        await TranslateErrorsAsync(
            () => purges.AddAutomaticAsync(PurgeScope.Create(tenant, source, tag), cancellationToken));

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
