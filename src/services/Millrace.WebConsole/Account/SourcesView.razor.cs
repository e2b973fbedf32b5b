using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Lists and changes the origins from which a tenant's images may be fetched.</summary>
public sealed partial class SourcesView
{
    private Remote<SourcesForm> _sources = null!;
    private string _text = "";
    private bool _isInvalid;

    [Inject] private ConsoleEnvironment Environment { get; set; } = null!;

    private Task<SourcesForm> LoadAsync(CancellationToken token) =>
        Session.Management.GetAsync<SourcesForm>($"{TenantPath}/sources", token);

    private async Task AddAsync()
    {
        var origin = AllowedOrigin.Parse(_text);
        _isInvalid = origin is null;
        if (origin is null) return;
        var isAdded = await ReportAsync(async () =>
        {
            var caveat = Environment.CheckOutbound(origin.Describe());
            return await SaveAsync(sources => sources.Union([origin]), origin.Describe(), "is already listed") + caveat;
        });
        if (isAdded) _text = "";
        await _sources.ReloadAsync();
    }

    private async Task RemoveAsync(string origin)
    {
        if (!await ConfirmAsync("Remove this source?", $"URLs of images on {origin} will stop working.", "Remove"))
            return;
        await ReportAsync(() => SaveAsync(
            sources => sources.Where(each => each.Describe() != origin), origin, "was removed in the meantime"));
        await _sources.ReloadAsync();
    }

    private async Task<string> SaveAsync(
        Func<IEnumerable<SourceForm>, IEnumerable<SourceForm>> change, string origin, string unchanged)
    {
        var saved = await UpdateAsync<SourcesForm>(
            "sources", list => new() { Sources = [.. change(list.Sources)] }, $"{origin} {unchanged}");
        var isListed = saved.Sources.Any(each => each.Describe() == origin);
        return $"The source {origin} was {(isListed ? "added" : "removed")}.";
    }
}
