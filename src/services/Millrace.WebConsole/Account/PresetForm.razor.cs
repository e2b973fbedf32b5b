using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Saves a transform as a preset, and asks before it replaces one.</summary>
public sealed partial class PresetForm
{
    private TextInput _field = null!;
    private string _name = "";
    private string _text = "";

    /// <summary>The query string to save, or null to let the user type it.</summary>
    [Parameter] public string? Transform { get; set; }

    [Parameter] public EventCallback OnSaved { get; set; }

    /// <summary>Fills the form with a stored preset.</summary>
    public async Task EditAsync(string name, string text)
    {
        (_name, _text) = (name, text);
        StateHasChanged();
        await _field.FocusAsync();
    }

    private async Task SaveAsync()
    {
        var (name, transform) = (_name.Trim(), Transform ?? _text.Trim());
        string? stored = null;
        var isRead = await RunAsync(async () =>
        {
            var list = await Session.Management.GetAsync<PresetsForm>($"{TenantPath}/presets", Closing);
            stored = list.Presets.GetValueOrDefault(name);
        });
        if (!isRead) return;
        if (stored is not null && !await ConfirmReplacementAsync(new(name, stored, transform))) return;
        var isSaved = await ReportAsync(async () =>
        {
            var saved = await UpdateAsync<PresetsForm>("presets", Add, $"{name} already has this transform");
            return $"The preset was saved as {saved.Presets[name]}. Use pr:{name} in a URL.";
        });
        if (isSaved) (_name, _text) = ("", "");
        await OnSaved.InvokeAsync();

        PresetsForm Add(PresetsForm list) => list.Presets.GetValueOrDefault(name) == stored
            ? new() { Presets = new Dictionary<string, string>(list.Presets) { [name] = transform } }
            : throw ApiException.NoChange($"someone else has changed {name} in the meantime");
    }

    private Task<bool> ConfirmReplacementAsync(ValueChange change) => ConfirmAsync(
        "Replace this preset?", $"Every URL that uses {change.Name} will return the new transform.", "Replace", change);
}
