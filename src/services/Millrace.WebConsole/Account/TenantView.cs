using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>The base of views that show a tenant's data both to the tenant and to operators.</summary>
public abstract class TenantView : ConsoleComponent
{
    /// <summary>The management API path under which a tenant finds its own resources.</summary>
    public const string OwnPath = "v1/account";

    /// <summary>The tenant's path in the management API: <c>v1/account</c> or <c>admin/v1/tenants/ID</c>.</summary>
    [Parameter] public string TenantPath { get; set; } = OwnPath;

    /// <summary>Whether to show the controls that change data.</summary>
    [Parameter] public bool CanEdit { get; set; } = true;

    /// <summary>Whether the tenant, and not an operator, is looking at the view.</summary>
    protected bool IsOwn => TenantPath == OwnPath;

    /// <summary>
    /// Changes a setting that the API replaces as a whole. The ETag makes the update fail if the setting changes
    /// between the two requests.
    /// </summary>
    /// <param name="unchanged">The reason for the error if the API reports the same version afterward.</param>
    /// <returns>The stored setting.</returns>
    protected async Task<T> UpdateAsync<T>(string setting, Func<T, T> change, string unchanged)
        where T : class
    {
        var path = $"{TenantPath}/{setting}";
        var before = await Session.Management.GetVersionedAsync<T>(path, Closing);
        var after = await Session.Management.PutAsync<T>(path, change(before.Value), before.ETag, Closing);
        return after.ETag != before.ETag ? after.Value : throw ApiException.NoChange(unchanged);
    }

    /// <summary>Deletes an item if its list still has it. The API also reports success for a missing item.</summary>
    /// <param name="isConfirmed">Recognizes the item in the state that the user has seen.</param>
    /// <returns>The item that was deleted.</returns>
    protected async Task<T> DeleteListedAsync<T>(string list, string id, Func<T, bool> isConfirmed)
        where T : class
    {
        var items = await Session.Management.ListAsync<T>($"{TenantPath}/{list}", Closing);
        var item = items.FirstOrDefault(isConfirmed)
            ?? throw ApiException.NoChange($"{id} was changed or removed in the meantime");
        await Session.Management.DeleteAsync($"{TenantPath}/{list}/{Uri.EscapeDataString(id)}", Closing);
        return item;
    }
}
