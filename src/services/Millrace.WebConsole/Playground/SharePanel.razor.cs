using Microsoft.AspNetCore.Components;
using Millrace.Core.Originals;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Originals;

namespace Millrace.WebConsole.Playground;

/// <summary>Offers the playground's result as a URL, as code or as a preset.</summary>
public sealed partial class SharePanel
{
    private const string CurlTab = "curl";
    private const string PresetTab = "Preset";
    private const string PairsPath = "v1/account/signing-pairs";
    private const int NameAttemptsMax = 100;
    private const int PairAttemptsMax = 20;
    private static readonly TimeSpan PairRetryDelay = TimeSpan.FromMilliseconds(250);

    private string _tab = "URL";

    // The source for image URLs, or null until the photo has been stored.
    private string? _source;
    private bool? _canSign;

    /// <summary>The photo. It must not change, so give the component a <c>@key</c>.</summary>
    [Parameter, EditorRequired] public Photo Photo { get; set; } = null!;

    [Parameter, EditorRequired] public TransformQuery Query { get; set; } = null!;

    /// <summary>Controls that change the query.</summary>
    [Parameter] public RenderFragment? ChildContent { get; set; }

    // Presets belong to an account, which does not exist with --open.
    private string[] Tabs =>
        ["URL", "srcset", CurlTab, "C#", "TypeScript", .. Session.IsOpen ? [] : new[] { PresetTab }];

    private Snippets Code => new(Session.PublicUrl ?? "https://HOST", Session.IsOpen ? null : Session.Tenant?.Id);

    private string Curl => Photo.IsInBrowser || Photo.IsTemporary
        ? Code.Curl(Photo.Name, Query)
        : Code.Curl(Photo.Source, Photo.Name, Query);

    protected override async Task OnInitializedAsync()
    {
        _source = Photo.IsTemporary ? null : Photo.Source;
        if (!await RunAsync(async () => _canSign = await CanSignAsync())) _canSign = false;
    }

    private string GetText(PhotoLinks links) => _tab switch
    {
        "srcset" => links.Element,
        "C#" => GetCode(links.Url.Path).CSharp(links.Source, links.Written.Options, links.Url.IsSigned),
        "TypeScript" => GetCode(links.Url.Path).TypeScript(links.Source, links.Written.Options, links.Url.IsSigned),
        _ => links.Url.Url,
    };

    // The URLs of the server's site have no prefix, so their code must not add one.
    private Snippets GetCode(string path) =>
        path.Contains($"/t/{Code.Tenant}/", StringComparison.Ordinal) ? Code : Code with { Tenant = null };

    private async Task<PhotoLinks> LoadAsync(CancellationToken token)
    {
        var (photo, parsed) = (Photo with { Source = _source! }, Query.Parse().Value!);
        var original = OriginalPath.FromSource(photo.Source) is { } path
            ? await new Library(Session.Edge, Time, token).FindAsync(path)
            : null;
        return await PhotoLinks.CreateAsync(Session, photo, parsed, original?.GetVersion(), token);
    }

    // An attempt to sign would also tell, but its failure would appear among the errors that operators see.
    private async Task<bool> CanSignAsync() => Session.IsOpen
        || (await Session.Management.ListAsync<PairForm>(PairsPath, Closing)).Count > 0
        || (await Session.Management.GetAsync<PicturesForm>("v1/account/pictures", Closing)).Unsigned;

    private async Task PrepareAsync()
    {
        if (!IsBusy) await RunAsync(CreateMissingAsync);
    }

    private async Task CreateMissingAsync()
    {
        _source ??= await StoreAsync();
        if (!await CanSignAsync())
        {
            var pair = await Session.Management.PostAsync<NewPairForm>(PairsPath, null, Closing);
            await ShowSecretAsync("Your first signing pair", ("Signing key", pair.Key), ("Salt", pair.Salt));
            await WaitForPairAsync(_source);
        }
        _canSign = true;
    }

    // The server copies the temporary upload. No existing original is replaced.
    private async Task<string> StoreAsync()
    {
        var (library, path) = (new Library(Session.Edge, Time, Closing), "playground/" + Photo.Name);
        for (var n = 2; n <= NameAttemptsMax && await library.FindAsync(path) is not null; n++)
        {
            path = FormattableString.Invariant(
                $"playground/{Path.GetFileNameWithoutExtension(Photo.Name)}-{n}{Path.GetExtension(Photo.Name)}");
        }
        return (await library.CopyAsync(Photo.Source, path)).Source;
    }

    // Edges learn about a new pair with a short delay, and reject its signatures until then.
    private async Task WaitForPairAsync(string source)
    {
        var url = await PhotoLinks.SignAsync(Session, source, "w:1", Closing);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await Session.Edge.SendAsync(HttpMethod.Get, url.Path[1..], null, Closing);
                return;
            }
            catch (ApiException error) when (error.Status == 403 && attempt < PairAttemptsMax)
            {
                await Task.Delay(PairRetryDelay, Time, Closing);
            }
        }
    }
}
