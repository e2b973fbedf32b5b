using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Audit;

/// <summary>Records sign-outs in the audit log, which is indexed by subject.</summary>
internal sealed class AuditSignOutLog(ChangeLog changes, DatabaseConnector database) : ISignOutLog
{
    private const string Prefix = "session/";

    public Task AddAsync(string session, string actor, CancellationToken cancellationToken) =>
        TranslateAsync(changes.RunAsync<int>(
            actor,
            change =>
            {
                change.Audit("session.end", Prefix + session, null, null);
                return Task.FromResult<Result<int, ManagementError>>(1);
            },
            cancellationToken));

    public Task<bool> ContainsAsync(string session, CancellationToken cancellationToken) => TranslateAsync(
        database.ReadAsync(db => db.Audit.AnyAsync(row => row.Subject == Prefix + session, cancellationToken)));

    private static async Task<T> TranslateAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (ManagementStoreException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
