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
        if (await SaveAsync(hosts => hosts.Union([host]), host, "is already listed")) _host = "";
    }

    private async Task RemoveAsync(string host)
    {
        if (await ConfirmAsync("Remove this host name?", $"Image URLs on {host} will stop working.", "Remove"))
            await SaveAsync(hosts => hosts.Except([host]), host, "was removed in the meantime");
    }

    private async Task<bool> SaveAsync(
        Func<IEnumerable<string>, IEnumerable<string>> change, string host, string unchanged)
    {
        var isSaved = await ReportAsync(async () =>
        {
            var saved = await UpdateAsync<HostsForm>(
                "hosts", list => new() { Hosts = [.. change(list.Hosts)] }, $"{host} {unchanged}");
            return $"The host name {host} was {(saved.Hosts.Contains(host) ? "added" : "removed")}.";
        });
        await _hosts.ReloadAsync();
        return isSaved;
    }
}
