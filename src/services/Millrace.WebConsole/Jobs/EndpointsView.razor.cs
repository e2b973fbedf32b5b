using System.Net.Http.Json;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Jobs;

/// <summary>Lists, saves and deletes a tenant's webhook endpoints, and rotates their secrets.</summary>
public sealed partial class EndpointsView
{
    private static readonly string[] EventTypes =
        ["job.succeeded", "job.partial", "job.failed", "job.cancelled", "budget.warning", "budget.exceeded"];

    private Remote<IReadOnlyList<EndpointForm>> _endpoints = null!;
    private string _name = "";
    private string _url = "";
    private IReadOnlyCollection<string> _types = [];

    private string GetPath(string name) => $"{TenantPath}/endpoints/{Uri.EscapeDataString(name)}";

    private Task<IReadOnlyList<EndpointForm>> LoadAsync(CancellationToken token) =>
        Session.Management.ListAsync<EndpointForm>($"{TenantPath}/endpoints", token);

    private async Task SaveAsync(IReadOnlyList<EndpointForm> endpoints)
    {
        var (name, url) = (_name.Trim(), _url.Trim());
        var warning = $"Notifications for {name} will be sent to {url}. The secret stays the same.";
        var exists = endpoints.Any(each => each.Name == name);
        if (exists && !await ConfirmAsync("Replace this endpoint?", warning, "Replace")) return;
        await RunAsync(async () =>
        {
            using var body = JsonContent.Create(new { Url = url, Types = _types });
            var response = await Session.Management.SendAsync(HttpMethod.Put, GetPath(name), body, Closing);
            (_name, _url, _types) = ("", "", []);
            await ShowAsync(response.Read<EndpointForm>());
        });
    }

    private async Task RotateAsync(EndpointForm endpoint)
    {
        const string Text = "Messages will be signed with a new secret and the current one. Older secrets are removed.";
        if (!await ConfirmAsync("Rotate this secret?", Text, "Rotate")) return;
        await RunAsync(async () => await ShowAsync(
            await Session.Management.PostAsync<EndpointForm>(GetPath(endpoint.Name) + ":rotate", null, Closing)));
    }

    private async Task ShowAsync(EndpointForm saved)
    {
        if (saved.Secret is { } secret) await ShowSecretAsync("Your new webhook secret", ("Signing secret", secret));
        await _endpoints.ReloadAsync();
    }

    private async Task DeleteAsync(EndpointForm endpoint)
    {
        var warning = $"{endpoint.Url} will no longer be notified.";
        if (!await ConfirmAsync("Delete this endpoint?", warning, "Delete")) return;
        if (await RunAsync(() => Session.Management.DeleteAsync(GetPath(endpoint.Name), Closing), "Endpoint deleted."))
            await _endpoints.ReloadAsync();
    }
}
