using Millrace.Urls.Imgproxy;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Lists, saves and deletes a tenant's presets.</summary>
public sealed partial class PresetsView
{
    private Remote<PresetsForm> _presets = null!;
    private PresetForm _form = null!;

    private static List<Row> ToRows(PresetsForm list)
    {
        var fromSettings = list.FromSettings ?? new Dictionary<string, string>();
        var all = list.Presets.UnionBy(fromSettings, preset => preset.Key).ToDictionary();
        var rows = list.Presets.Select(preset => new Row(preset.Key, preset.Value, IsSaved: true))
            .Concat(fromSettings.Select(preset => new Row(preset.Key, preset.Value, IsSaved: false)));
        var withQueries = rows.Select(row => row with { Query = ToQuery(row, all) });
        return [.. withQueries.OrderBy(row => row.Name, StringComparer.Ordinal)];
    }

    private static string? ToQuery(Row row, Dictionary<string, string> all)
    {
        if (PresetText.IsQuery(row.Text)) return row.Text;
        var own = new Dictionary<string, string>(all) { [row.Name] = row.Text };
        return PresetParser.Parse([new(PresetParser.Parameter, row.Name)], own).Value?.Transform.ToString();
    }

    private Task<PresetsForm> LoadAsync(CancellationToken token) =>
        Session.Management.GetAsync<PresetsForm>($"{TenantPath}/presets", token);

    private async Task DeleteAsync(string name)
    {
        if (!await ConfirmAsync("Delete this preset?", $"URLs that use {name} will stop working.", "Delete")) return;
        await ReportAsync(async () =>
        {
            var saved = await UpdateAsync<PresetsForm>("presets", Remove, $"{name} was deleted in the meantime");
            var isInSettings = saved.FromSettings?.ContainsKey(name) == true;
            return $"The preset {name} was deleted." + (isInSettings ? " The one in the settings applies." : "");
        });
        await _presets.ReloadAsync();

        PresetsForm Remove(PresetsForm list) =>
            new() { Presets = list.Presets.Where(preset => preset.Key != name).ToDictionary() };
    }

    /// <param name="Query">The preset in the playground's syntax, or null if it is invalid.</param>
    private sealed record Row(string Name, string Text, bool IsSaved, string? Query = null);
}
