using Millrace.Core.Objects;
using Millrace.Hosting.Roles;
using Millrace.Originals;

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

    /// <summary>Reads every stored original and compares it with its hash.</summary>
    public static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        if (services.GetService<IObjectStore>() is not { } store)
            return [Finding.Error(Part, "--scan requires an object store. Specify --data or --settings.")];
        var libraries = new OriginalLibraries(store, TimeProvider.System, services.GetService<SharedOriginalsStore>());
        var (damage, intact) = (new List<Finding>(), 0L);
        try
        {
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
        return [.. damage, Finding.Ok(Part, $"{intact} originals match their hashes")];
    }

    // Returns the number of intact originals.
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
        }
        catch (ObjectStoreException exception)
        {
            damage.Add(Finding.Error($"{Part} of {tenant}", exception.Message));
        }
        return intact;
    }
}
