using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Lists, saves and deletes a tenant's presets.</summary>
public sealed partial class PresetsView
{
    private Remote<PresetsForm> _presets = null!;

    private Task<PresetsForm> LoadAsync(CancellationToken token) =>
        Session.Management.GetAsync<PresetsForm>($"{TenantPath}/presets", token);

    private async Task DeleteAsync(string name)
    {
        if (!await ConfirmAsync("Delete this preset?", $"URLs that use {name} will stop working.", "Delete")) return;
        if (await RunAsync(() => UpdateAsync<PresetsForm>("presets", Remove), "Preset deleted."))
            await _presets.ReloadAsync();

        PresetsForm Remove(PresetsForm list) =>
            new() { Presets = list.Presets.Where(preset => preset.Key != name).ToDictionary() };
    }
}
