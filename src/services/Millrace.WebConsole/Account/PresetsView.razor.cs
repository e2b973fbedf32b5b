using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Lists, saves and deletes a tenant's presets.</summary>
public sealed partial class PresetsView
{
    private Remote<PresetList> _presets = null!;

    private Task<PresetList> LoadAsync(CancellationToken token) =>
        Session.Management.GetAsync<PresetList>($"{TenantPath}/presets", token);

    private async Task DeleteAsync(string name)
    {
        if (!await ConfirmAsync("Delete this preset?", $"URLs that use {name} will stop working.", "Delete")) return;
        if (await RunAsync(() => UpdateAsync<PresetList>("presets", all => all.Without(name)), "Preset deleted."))
            await _presets.ReloadAsync();
    }
}
