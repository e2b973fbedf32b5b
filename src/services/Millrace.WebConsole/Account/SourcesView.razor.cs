using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Widgets;
using MudBlazor;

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
        await RunAsync(async () =>
        {
            var caveat = Environment.CheckOutbound(origin.Describe());
            await SaveAsync(sources => sources.Union([origin]));
            Snackbar.Add("The source was added." + caveat, Severity.Success);
            _text = "";
        });
    }

    private async Task RemoveAsync(string origin)
    {
        if (!await ConfirmAsync("Remove this source?", $"URLs of images on {origin} will stop working.", "Remove"))
            return;
        await RunAsync(
            () => SaveAsync(sources => sources.Where(each => each.Describe() != origin)), "The source was removed.");
    }

    private async Task SaveAsync(Func<IEnumerable<SourceForm>, IEnumerable<SourceForm>> change)
    {
        await UpdateAsync<SourcesForm>("sources", list => new() { Sources = [.. change(list.Sources)] });
        await _sources.ReloadAsync();
    }
}
