using Microsoft.AspNetCore.Components;

namespace Millrace.WebConsole.Account;

/// <summary>Saves a transform as a preset, and asks before it replaces one.</summary>
public sealed partial class PresetForm
{
    private string _name = "";
    private string _text = "";

    /// <summary>The query string to save, or null to let the user type it.</summary>
    [Parameter] public string? Transform { get; set; }

    [Parameter] public EventCallback OnSaved { get; set; }

    private async Task SaveAsync()
    {
        var (name, transform) = (_name.Trim(), Transform ?? _text.Trim());
        var exists = false;
        var isRead = await RunAsync(async () =>
        {
            var list = await Session.Management.GetAsync<PresetsForm>($"{TenantPath}/presets", Closing);
            exists = list.Presets.ContainsKey(name);
        });
        var warning = $"Every URL that uses {name} will return the new transform.";
        if (!isRead || (exists && !await ConfirmAsync("Replace this preset?", warning, "Replace"))) return;
        var success = $"The preset was saved. Use pr:{name} in a URL.";
        if (!await RunAsync(() => UpdateAsync<PresetsForm>("presets", Add), success)) return;
        (_name, _text) = ("", "");
        await OnSaved.InvokeAsync();

        PresetsForm Add(PresetsForm list) =>
            new() { Presets = new Dictionary<string, string>(list.Presets) { [name] = transform } };
    }
}
