using Microsoft.AspNetCore.Components;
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
    protected async Task UpdateAsync<T>(string setting, Func<T, T> change)
        where T : class
    {
        var current = await Session.Management.GetVersionedAsync<T>($"{TenantPath}/{setting}", Closing);
        await Session.Management.PutAsync($"{TenantPath}/{setting}", change(current.Value), current.ETag, Closing);
    }
}
