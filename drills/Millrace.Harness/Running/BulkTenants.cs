using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Core.Identity;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>
/// Creates tenants on the shipped plan, with one key each. The rows are copied directly into PostgreSQL, because the
/// admin API commits one change at a time and would take longer than the whole check.
/// </summary>
internal static class FleetTenants
{
    private const string Plan = "standard";

    /// <summary>Creates the tenants. Nothing else may change management's data at the same time.</summary>
    /// <returns>The API keys.</returns>
    public static async Task<string[]> CreateAsync(RunningRegion region, int count, CancellationToken cancellationToken)
    {
        var management = region.Management!;
        var plan = await File.ReadAllTextAsync(
            Path.Combine(region.Options.Root, "packaging/region/standard.json"), cancellationToken);
        await management.PutAsync($"/admin/v1/plans/{Plan}", JsonNode.Parse(plan)!, cancellationToken);
        var keys = new string[count];
        for (var i = 0; i < count; i++)
            keys[i] = ApiKeyFormat.Create(RandomNumberGenerator.GetHexString(ApiKeyFormat.RandomLength));
        var counter = await management.Database.QueryAsync(
            """SELECT "Revision", "DigestSum" FROM counter;""", cancellationToken);
        var values = counter.Split('|').Select(text => long.Parse(text, CultureInfo.InvariantCulture)).ToArray();
        await management.Database.QueryAsync(CreateScript(keys, values[0], (ulong)values[1]), cancellationToken);
        return keys;
    }

    // Edges compare their copy with the digest in the counter row, so the script updates the digest as management does.
    private static string CreateScript(string[] keys, long revision, ulong digest)
    {
        var (tenantRows, keyRows) = (new StringBuilder(), new StringBuilder());
        var culture = CultureInfo.InvariantCulture;
        foreach (var (number, key) in keys.Index())
        {
            var (tenant, hash) = (string.Create(culture, $"t-{number:D22}"), KeyHash.Compute(key).ToString());
            digest += IdentityDigest.ComputeHash("tenant", tenant, ++revision);
            tenantRows.Append(culture, $"{tenant},Tenant {number},{(int)TenantState.Active},{Plan},0,f,f,{revision}\n");
            digest += IdentityDigest.ComputeHash("key", hash, ++revision);
            keyRows.Append(culture, $"\\x{hash},key_{number:D16},{tenant},fleet,{(int)KeyScopes.All},0,f,{revision}\n");
        }
        return string.Create(culture, $"""
            COPY tenants ("Id", "Name", "State", "Plan", "CreatedAt", "WasSuspended", "IsRemoved", "Revision")
            FROM STDIN CSV;
            {tenantRows}\.
            COPY api_keys ("Hash", "Id", "Tenant", "Name", "Scopes", "CreatedAt", "IsRemoved", "Revision")
            FROM STDIN CSV;
            {keyRows}\.
            UPDATE counter SET "Revision" = {revision}, "DigestSum" = {(long)digest},
                "DigestEntries" = "DigestEntries" + {2 * keys.Length};
            ANALYZE;
            """);
    }
}
