using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Core.Identity;

namespace Millrace.Harness.Running;

/// <summary>
/// Creates numbered tenants with one key and one signing pair each. The rows are copied directly into PostgreSQL,
/// because the admin API commits one change at a time and would take longer than a whole check.
/// </summary>
internal static class BulkTenants
{
    private const string Plan = "standard";
    private const byte SealVersion = 1;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    public static string GetId(int number) => string.Create(CultureInfo.InvariantCulture, $"t-{number:D22}");

    public static string GetKey(int number) =>
        ApiKeyFormat.Create(Convert.ToHexString(Derive("key", number)).AsSpan(0, ApiKeyFormat.RandomLength));

    public static (byte[] Key, byte[] Salt) GetPair(int number) => (Derive("pair", number), Derive("salt", number));

    /// <summary>Reads the plan that <c>init region</c> writes.</summary>
    public static JsonNode ReadShippedPlan(string root) =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(root, "packaging/region/standard.json")))!;

    /// <summary>Creates the tenants. Nothing else may change management's data at the same time.</summary>
    public static async Task CreateAsync(
        RunningRegion region, int count, JsonNode plan, CancellationToken cancellationToken)
    {
        var management = region.Management!;
        await management.PutAsync($"/admin/v1/plans/{Plan}", plan, cancellationToken);
        var counter = await management.Database.QueryAsync(
            """SELECT "Revision", "DigestSum" FROM counter;""", cancellationToken);
        var values = counter.Split('|').Select(text => long.Parse(text, CultureInfo.InvariantCulture)).ToArray();
        var sealKey = await File.ReadAllTextAsync(region.Options.SealPath, cancellationToken);
        using var seal = new AesGcm(Convert.FromHexString(sealKey.Trim()), TagBytes);
        await management.Database.QueryAsync(CreateScript(count, seal, values[0], (ulong)values[1]), cancellationToken);
    }

    private static byte[] Derive(string purpose, int number) =>
        SHA256.HashData(Encoding.ASCII.GetBytes(purpose + GetId(number)));

    // Edges compare their copy with the digest in the counter row, so the script updates the digest as management does.
    private static string CreateScript(int count, AesGcm seal, long revision, ulong digest)
    {
        var (tenantRows, keyRows) = (new StringBuilder(), new StringBuilder());
        var (culture, first) = (CultureInfo.InvariantCulture, revision);
        for (var number = 0; number < count; number++)
        {
            var (tenant, hash) = (GetId(number), KeyHash.Compute(GetKey(number)).ToString());
            digest += IdentityDigest.ComputeHash("tenant", tenant, ++revision);
            tenantRows.Append(culture, $"{tenant},Tenant {number},{(int)TenantState.Active},{Plan},0,f,f,{revision},");
            tenantRows.Append(culture, $"\\x{Convert.ToHexString(SealExtras(seal, number))}\n");
            digest += IdentityDigest.ComputeHash("key", hash, ++revision);
            keyRows.Append(culture, $"\\x{hash},key_{number:D16},{tenant},bulk,{(int)KeyScopes.All},0,f,{revision}\n");
        }
        return string.Create(culture, $"""
            COPY tenants ("Id", "Name", "State", "Plan", "CreatedAt", "WasSuspended", "IsRemoved", "Revision", "Extras")
            FROM STDIN CSV;
            {tenantRows}\.
            COPY api_keys ("Hash", "Id", "Tenant", "Name", "Scopes", "CreatedAt", "IsRemoved", "Revision")
            FROM STDIN CSV;
            {keyRows}\.
            INSERT INTO tenant_plans ("Tenant", "Revision", "From", "Plan")
            SELECT "Id", "Revision", 0, "Plan" FROM tenants WHERE "Revision" > {first};
            UPDATE counter SET "Revision" = {revision}, "DigestSum" = {(long)digest},
                "DigestEntries" = "DigestEntries" + {2 * count};
            ANALYZE;
            """);
    }

    // The format is that of management's SecretEncryptor.
    private static byte[] SealExtras(AesGcm seal, int number)
    {
        var (key, salt) = GetPair(number);
        var pair = new JsonObject
        {
            ["id"] = "bulk",
            ["key"] = Convert.ToHexStringLower(key),
            ["salt"] = Convert.ToHexStringLower(salt),
        };
        var text = Encoding.UTF8.GetBytes(new JsonObject { ["signingPairs"] = new JsonArray(pair) }.ToJsonString());
        var (nonce, tag) = (RandomNumberGenerator.GetBytes(NonceBytes), new byte[TagBytes]);
        seal.Encrypt(nonce, text, text, tag, Encoding.UTF8.GetBytes(GetId(number)));
        return [SealVersion, .. nonce, .. tag, .. text];
    }
}
