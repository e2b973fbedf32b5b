using Millrace.Core.Objects;
using Millrace.Hosting.Roles;
using Millrace.Originals;
using Millrace.Storage.Files;

namespace Millrace.Doctor;

/// <summary>Checks the stored originals.</summary>
internal static class OriginalDiagnostics
{
    public const string Part = "originals";

    /// <summary>Warns if originals were stored before a bucket was configured.</summary>
    public static async Task<IReadOnlyList<Finding>> FindHiddenAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        try
        {
            using var hidden = new HiddenOriginals(services);
            return await hidden.DescribeAsync(cancellationToken) is { } warning ? [Finding.Warning(Part, warning)] : [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [Finding.Error(Part, exception.Message)];
        }
    }

    /// <summary>Verifies a local database, and compares every original and trash entry with its hash.</summary>
    public static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        if (services.GetService<IObjectStore>() is not { } store)
            return [Finding.Error(Part, "--scan requires an object store. Specify --data or --settings.")];
        var libraries = new OriginalLibraries(store, TimeProvider.System, services.GetService<SharedOriginalsStore>());
        var (damage, intact) = (new List<Finding>(), 0L);
        try
        {
            if (services.GetService<FileObjectStore>() is { } files)
            {
                await files.VerifyDatabaseAsync(cancellationToken);
                if (files.DatabaseDamage is { } reason) damage.Add(Finding.Error("store", reason));
            }
            foreach (var library in await libraries.FindDistinctAsync(cancellationToken))
            {
                await foreach (var tenant in library.Sweep.ListTenantsAsync(cancellationToken))
                    intact += await ScanAsync(library, tenant, damage, cancellationToken);
            }
        }
        catch (ObjectStoreException exception)
        {
            damage.Add(Finding.Error(Part, exception.Message));
        }
        return [.. damage, Finding.Ok(Part, $"{intact} originals and trash entries match their hashes")];
    }

    // Returns the number of intact files.
    private static async Task<long> ScanAsync(
        OriginalLibrary library, string tenant, List<Finding> damage, CancellationToken cancellationToken)
    {
        var intact = 0L;
        try
        {
            await foreach (var original in library.ListAllAsync(tenant, cancellationToken))
            {
                if (await library.FindDamageAsync(tenant, original, cancellationToken) is not { } reason) intact++;
                else damage.Add(Finding.Error($"original '{original.Path}' of {tenant}", reason));
            }
            await foreach (var entry in library.Trash.ListAllAsync(tenant, cancellationToken))
            {
                if (await library.FindDamageAsync(tenant, entry, cancellationToken) is not { } reason) intact++;
                else damage.Add(Finding.Error($"trash entry {entry.Id} ('{entry.Original.Path}') of {tenant}", reason));
            }
        }
        catch (ObjectStoreException exception)
        {
            damage.Add(Finding.Error($"{Part} of {tenant}", exception.Message));
        }
        return intact;
    }
}
