using System.Text.Json;
using Millrace.Admin;
using Millrace.Client;
using Millrace.Configuration;
using Millrace.Connections;
using Millrace.Core.Identity;
using Millrace.Hosting.SingleServer;
using Millrace.Imaging.Dialects;
using Millrace.Urls.Mounting;

namespace Millrace.Doctor;

/// <summary>Warns about unsigned mounts that lack a restriction.</summary>
internal static class MountDiagnostics
{
    public const string Part = "mounts";

    // A single server needs one request per tenant.
    private const int TenantsMax = 1_000;

    /// <summary>Checks the server's mounts, and those of the tenants if management can be reached.</summary>
    public static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, string? data, CancellationToken cancellationToken)
    {
        var settings = services.GetRequiredService<IConfiguration>();
        List<Finding> findings = [.. Check(null, settings.GetSection("Pictures:Dialects").Read<DialectSettings[]>())];
        try
        {
            if (services.GetService<IIdentityFeed>() is { } feed)
                await CheckRegionAsync(feed, settings[RegionNames.Setting], findings, cancellationToken);
            else if (data is not null && DataDirectory.HasManagement(new(data)))
                await CheckServerAsync(data, findings, cancellationToken);
        }
        catch (Exception exception) when (exception is IdentityFeedException or HttpRequestException or IOException
            or MillraceException or RequestRejectedException)
        {
            findings.Add(Finding.Warning(Part, $"The tenants' mounts could not be read. {exception.Message}"));
        }
        return findings;
    }

    private static async Task CheckRegionAsync(
        IIdentityFeed feed, string? region, List<Finding> findings, CancellationToken cancellationToken)
    {
        var reader = FeedDiagnostics.Reader with { Region = region };
        await foreach (var page in feed.ReadSnapshotAsync(reader, cancellationToken))
        {
            foreach (var tenant in page.Entries.OfType<TenantEntry>())
                findings.AddRange(Check(tenant.Tenant, tenant.Extras?.Dialects));
        }
    }

    private static async Task CheckServerAsync(string data, List<Finding> findings, CancellationToken cancellationToken)
    {
        var (address, tokenPath) = DataDirectory.GetManagementEndpoint(new(data));
        using var admin = new AdminClient(address, SecretFile.Read(tokenPath, "an operator token"), json: false);
        var (tenants, isTruncated) = await admin.ReadListAsync("tenants", TenantsMax, cancellationToken);
        foreach (var id in tenants.Select(tenant => $"{tenant!["id"]}"))
        {
            var (form, _) = await admin.FindAsync($"tenants/{id}/dialects", cancellationToken);
            findings.AddRange(Check(id, form?["dialects"].Deserialize<DialectSettings[]>(JsonSerializerOptions.Web)));
        }
        if (isTruncated) findings.Add(Finding.Warning(Part, $"Only the first {TenantsMax} tenants were checked."));
    }

    private static IEnumerable<Finding> Check(string? tenant, IReadOnlyList<DialectSettings>? dialects) =>
        from mount in DialectMount.CreateAll(dialects ?? [])
        let missing = string.Join(", ", mount.GetMissingRestrictions(isTenants: tenant is not null))
        where mount.IsUnsigned && missing.Length > 0
        select Finding.Warning(
            $"{Part} of {tenant ?? "the server"}",
            $"{mount.Settings} accepts unsigned URLs. Restrict it with {missing}. See docs/guides/dialects.md.");
}
