namespace Millrace.WebConsole.Account;

/// <summary>A tenant's presets: the query string of each transform, by name.</summary>
internal sealed record PresetList(Dictionary<string, string> Presets)
{
    public PresetList With(string name, string transform) =>
        new(new Dictionary<string, string>(Presets) { [name] = transform });

    public PresetList Without(string name) => new(Presets.Where(preset => preset.Key != name).ToDictionary());
}
