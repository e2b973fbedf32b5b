using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Lists the host names of a tenant. Only operators can change them.</summary>
public sealed partial class HostsView
{
    private Remote<HostsForm> _hosts = null!;
    private string _host = "";

    private bool CanAssign => CanEdit && !IsOwn;

    private Task<HostsForm> LoadAsync(CancellationToken token) =>
        Session.Management.GetAsync<HostsForm>($"{TenantPath}/{(IsOwn ? "whoami" : "hosts")}", token);

    private async Task AddAsync()
    {
        var host = _host.Trim().ToLowerInvariant();
        if (await SaveAsync(hosts => hosts.Union([host]), "The host name was added.")) _host = "";
    }

    private async Task RemoveAsync(string host)
    {
        if (await ConfirmAsync("Remove this host name?", $"Image URLs on {host} will stop working.", "Remove"))
            await SaveAsync(hosts => hosts.Except([host]), "The host name was removed.");
    }

    private Task<bool> SaveAsync(Func<IEnumerable<string>, IEnumerable<string>> change, string success) =>
        RunAsync(async () =>
        {
            await UpdateAsync<HostsForm>("hosts", list => new() { Hosts = [.. change(list.Hosts)] });
            await _hosts.ReloadAsync();
        }, success);
}
