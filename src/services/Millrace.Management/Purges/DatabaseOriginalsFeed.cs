using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Management.Store;

namespace Millrace.Management.Purges;

/// <summary>Handles the edges' requests about stored originals directly in the database.</summary>
internal sealed class DatabaseOriginalsFeed(DatabaseConnector database, PurgeRepository repository) : IOriginalsFeed
{
    public async ValueTask<int> PurgeAsync(
        IdentityReader reader, IReadOnlyList<OriginalPurge> purges, CancellationToken cancellationToken)
    {
        PurgeScope[] scopes = [.. purges.Select(purge => PurgeScope.Create(purge.Tenant, purge.Source, purge.Tag))];
        await TranslateErrorsAsync(() => repository.AddAutomaticAsync(scopes, cancellationToken));
        return scopes.Length;
    }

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
