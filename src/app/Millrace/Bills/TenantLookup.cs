using Millrace.Connections;
using Millrace.Core.Identity;
using Millrace.Hosting;
using Millrace.Hosting.Bills;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Logging;
using Millrace.Hosting.Roles;
using Millrace.Management;
using Millrace.Management.Routes;
using Millrace.Primitives;

namespace Millrace.Bills;

/// <summary>Resolves the <c>--tenant</c> option of the commands that read stores instead of calling an API.</summary>
internal static class TenantLookup
{
    /// <summary>Runs an action with the ID of a tenant, or prints an error if the text cannot be resolved.</summary>
    /// <param name="tenant">A name or an ID. Null is passed on to the action.</param>
    /// <param name="stores">Where to find the management database. Without a database, only IDs work.</param>
    /// <returns>An exit code.</returns>
    public static Task<int> RunAsync(
        string? tenant, BillArguments stores, Func<string?, Task<int>> act, CancellationToken cancellationToken) =>
        tenant is null ? act(null) : RoleHost.GuardAsync(async () =>
        {
            var id = await ResolveAsync(tenant, stores, cancellationToken);
            if (!id.IsSuccess) return ServerConnection.Reject($"--tenant {tenant}: {id.Error.Message}");
            return await act(id.Value);
        });

    private static async Task<Result<string, ManagementError>> ResolveAsync(
        string tenant, BillArguments stores, CancellationToken cancellationToken)
    {
        var builder = Settings.CreateBuilder();
        ConsoleLog.Use(builder.Logging, asJson: false, LogLevel.Warning);
        if (stores.SettingsPath is { } path) Settings.AddFile(builder.Configuration, path);
        if (stores.Data is { } data) BillHost.AddDataDirectory(builder.Configuration, data);
        if (!RegionConnections.Add(builder))
        {
            return IdentityNames.IsValid(tenant)
                ? tenant
                : ManagementError.Invalid("Names need a management database in the settings. Specify the tenant ID.");
        }
        if (Settings.Validate(builder.Services) is { Count: > 0 } failures) throw new UsageException(failures);
        await using var app = builder.Build();
        await app.Services.OpenManagementStoreAsync(cancellationToken);
        var found = await app.Services.GetRequiredService<TenantNames>().ResolveAsync(tenant, cancellationToken);
        if (found.Error?.Code != ManagementErrorCode.NotFound || !IdentityNames.IsValid(tenant)) return found;

        // The server's own tenant and the tenants of --open or of a plan file have usage, but are not in the database.
        await Console.Error.WriteLineAsync(
            $"millrace: The management database has no tenant '{tenant}'. The text is used as a tenant ID.",
            cancellationToken);
        return tenant;
    }
}
