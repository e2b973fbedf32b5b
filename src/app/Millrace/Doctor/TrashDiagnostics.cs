using System.Collections.Concurrent;
using Millrace.Core.Objects;
using Millrace.Originals;

namespace Millrace.Doctor;

/// <summary>Names the tenants whose trash keeps files for one hour, which upgraded tenants did not choose.</summary>
internal static class TrashDiagnostics
{
    public const string Part = "trash";

    // The number of tenants per store that can be examined within the time limit of a check.
    private const int TenantsMax = 500;
    private const int ConcurrencyMax = 16;

    public static Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, CancellationToken cancellationToken) =>
        RunAsync(services, TenantsMax, cancellationToken);

    /// <summary>Examines all tenants, however long that takes.</summary>
    public static Task<IReadOnlyList<Finding>> ScanAsync(
        IServiceProvider services, CancellationToken cancellationToken) =>
        RunAsync(services, int.MaxValue, cancellationToken);

    private static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, int tenantsMax, CancellationToken cancellationToken)
    {
        if (services.GetService<IObjectStore>() is not { } store) return [];
        var libraries = new OriginalLibraries(store, TimeProvider.System, services.GetService<SharedOriginalsStore>());
        List<Finding> findings = [];
        try
        {
            foreach (var library in libraries.All)
                findings.AddRange(await ExamineAsync(library, tenantsMax, cancellationToken));
        }
        catch (ObjectStoreException exception)
        {
            findings.Add(Finding.Error(Part, exception.Message));
        }
        return [.. findings.Distinct()];
    }

    private static async Task<List<Finding>> ExamineAsync(
        OriginalLibrary library, int tenantsMax, CancellationToken cancellationToken)
    {
        var tenants = await library.Sweep.ListTenantsAsync(cancellationToken).Take(tenantsMax)
            .ToListAsync(cancellationToken);
        var found = new ConcurrentBag<string>();
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(tenants, options, async (tenant, canceled) =>
        {
            var page = await library.Trash.ListAsync(tenant, new(Limit: 0), canceled);
            if (page.Keep == TimeSpan.FromHours(1)) found.Add(tenant);
        });
        List<Finding> findings = [];
        if (!found.IsEmpty)
        {
            findings.Add(Finding.Warning(
                Part, "These tenants can restore a deleted or replaced original for only one hour: "
                + $"{string.Join(", ", found.Order(StringComparer.Ordinal))}. To keep files longer, run "
                + "'millrace originals trash keep 7d' with each tenant's API key."));
        }
        if (tenants.Count == tenantsMax)
            findings.Add(Finding.Ok(Part, $"examined only the first {tenantsMax} tenants; --scan examines all"));
        return findings;
    }
}
