using Millrace.Core.Identity;
using Millrace.Urls.Inspection;

namespace Millrace.Management.Tenants;

/// <summary>Selects the settings of a tenant that affect its image URLs.</summary>
internal static class TenantAccounts
{
    public static AccountUrls ToAccountUrls(this TenantExtras extras) =>
        new(extras.SigningPairs, extras.Presets, extras.Dialects ?? [], extras.Pictures is { AllowsUnsigned: true });
}
