using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Doctor;

/// <summary>Reads every stored original and compares it with its hash.</summary>
internal static class OriginalDiagnostics
{
    private const string Part = "originals";
    private const int PageSize = 100;

    public static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        if (services.GetService<IObjectStore>() is not { } store)
            return [Finding.Error(Part, "--scan requires an object store. Specify --data or --settings.")];
        var libraries = new OriginalLibraries(store, TimeProvider.System, services.GetService<SharedOriginalsStore>());
        var (damage, intact) = (new List<Finding>(), 0L);
        foreach (var library in libraries.All)
        {
            await foreach (var tenant in library.Sweep.ListTenantsAsync(cancellationToken))
                intact += await ScanAsync(library, tenant, damage, cancellationToken);
        }
        return [.. damage, Finding.Ok(Part, $"{intact} originals match their hashes")];
    }

    // Returns the number of intact originals.
    private static async Task<long> ScanAsync(
        OriginalLibrary library, string tenant, List<Finding> damage, CancellationToken cancellationToken)
    {
        var (page, intact) = (default(OriginalPage), 0L);
        try
        {
            do
            {
                page = await library.ListAsync(tenant, "", page?.Originals[^1].Path, PageSize, cancellationToken);
                foreach (var original in page.Originals)
                {
                    if (await library.FindDamageAsync(tenant, original, cancellationToken) is not { } reason) intact++;
                    else damage.Add(Finding.Error($"original '{original.Path}' of {tenant}", reason));
                }
            }
            while (page.HasMore);
        }
        catch (ObjectStoreException exception)
        {
            damage.Add(Finding.Error($"{Part} of {tenant}", exception.Message));
        }
        return intact;
    }
}
