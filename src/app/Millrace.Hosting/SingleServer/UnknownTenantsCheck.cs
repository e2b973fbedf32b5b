using Millrace.Management.Routes;
using Millrace.Management.Store;
using Millrace.Management.Tenants;
using Millrace.Originals;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Names the tenants that have images in a store but are not in the database, as after the loss of a server's disk.
/// </summary>
internal sealed partial class UnknownTenantsCheck(
    OriginalLibraries libraries, TenantNames known, ILogger<UnknownTenantsCheck> log) : BackgroundService
{
    // The bucket can be that of a region with 100,000 tenants.
    private const int TenantsExaminedMax = 1_000;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            foreach (var library in libraries.All) await CheckAsync(library, stoppingToken);
        }
        catch (Exception exception) when (exception is IOException or ManagementStoreException)
        {
            LogIncomplete(exception.Message);
        }
    }

    private async Task CheckAsync(OriginalLibrary library, CancellationToken cancellationToken)
    {
        var examined = 0;
        await foreach (var tenant in library.Sweep.ListTenantsAsync(cancellationToken).Where(TenantRepository.IsId))
        {
            if ((await known.ResolveAsync(tenant, cancellationToken)).Value == tenant) continue;
            if (++examined > TenantsExaminedMax)
            {
                LogIncomplete($"The store has more than {TenantsExaminedMax} such tenants.");
                return;
            }
            var stored = await new StoredBytesReader(library.Store).ReadAsync(tenant, cancellationToken);
            var trash = await library.Trash.ListAsync(tenant, new(Limit: 0), cancellationToken);
            if (stored.Count + trash.Count > 0) LogUnknown(tenant, stored.Count, trash.Count);
        }
    }

    [LoggerMessage(1095, LogLevel.Warning,
        "The tenant {Tenant} has {Originals} originals and {Trashed} in the trash, but is not in this server's "
        + "database. Restore a backup, or adopt it with 'millrace tenants create --id'. See docs/operate/backup.md.")]
    private partial void LogUnknown(string tenant, long originals, long trashed);

    [LoggerMessage(1096, LogLevel.Warning, "The search for the images of unknown tenants is incomplete: {Reason}")]
    private partial void LogIncomplete(string reason);
}
