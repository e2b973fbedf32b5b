using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>Recognizes a repeated request to create a tenant, for as long as that tenant exists.</summary>
internal static class TenantCreation
{
    /// <summary>Returns the outcome of a repetition, or null if the request is new.</summary>
    public static async Task<Result<TenantView, ManagementError>?> FindAsync(Change change, NewTenant tenant)
    {
        if (tenant.IdempotencyKey is null) return null;
        var key = Hash(tenant.IdempotencyKey);
        var row = await change.Db.Tenants.AsNoTracking()
            .SingleOrDefaultAsync(each => each.CreationKey == key, change.CancellationToken);
        if (row is null) return null;
        if (row.CreationRequest != Hash(tenant))
            return new ManagementError(ManagementErrorCode.KeyReused, $"The key has created the tenant {row.Id}.");
        if (row.DeletedAt is null) return TenantRepository.ToView(row);
        return ManagementError.Conflict(
            $"The key has created the tenant {row.Id}, which is pending deletion. Restore it, or use a new key.");
    }

    public static void Mark(TenantRow row, NewTenant tenant)
    {
        if (tenant.IdempotencyKey is { } key) (row.CreationKey, row.CreationRequest) = (Hash(key), Hash(tenant));
    }

    // No valid field contains a line break.
    private static string Hash(NewTenant tenant) =>
        Hash(string.Join('\n', [tenant.Name, tenant.Plan, tenant.Id, .. tenant.Regions]));

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
