using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Lists and changes the origins from which a tenant's images may be fetched.</summary>
public sealed partial class SourcesView
{
    private Remote<SourcesForm> _sources = null!;
    private string _text = "";
    private bool _isInvalid;

    private Task<SourcesForm> LoadAsync(CancellationToken token) =>
        Session.Management.GetAsync<SourcesForm>($"{TenantPath}/sources", token);

    private async Task AddAsync()
    {
        var origin = AllowedOrigin.Parse(_text);
        _isInvalid = origin is null;
        if (origin is not null && await SaveAsync(sources => sources.Union([origin]), "The source was added."))
            _text = "";
    }

    private async Task RemoveAsync(string origin)
    {
        if (await ConfirmAsync("Remove this source?", $"URLs of images on {origin} will stop working.", "Remove"))
            await SaveAsync(sources => sources.Where(each => each.Describe() != origin), "The source was removed.");
    }

    private Task<bool> SaveAsync(Func<IEnumerable<SourceForm>, IEnumerable<SourceForm>> change, string success) =>
        RunAsync(async () =>
        {
            await UpdateAsync<SourcesForm>("sources", list => new() { Sources = [.. change(list.Sources)] });
            await _sources.ReloadAsync();
        }, success);
}
