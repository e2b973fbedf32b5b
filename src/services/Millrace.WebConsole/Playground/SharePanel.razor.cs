using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Originals;

namespace Millrace.WebConsole.Playground;

/// <summary>Offers the playground's result as a URL, as code or as a preset.</summary>
public sealed partial class SharePanel
{
    private const string CurlTab = "curl";
    private const string PresetTab = "Preset";
    private const int NameAttemptsMax = 100;
    private const int PairAttemptsMax = 20;
    private static readonly TimeSpan PairRetryDelay = TimeSpan.FromMilliseconds(250);

    private string _tab = "URL";
    private string? _stored;
    private Upload? _upload;
    private bool _isReady;

    /// <summary>The photo. It must not change, so give the component a <c>@key</c>.</summary>
    [Parameter, EditorRequired] public Photo Photo { get; set; } = null!;

    [Parameter, EditorRequired] public TransformQuery Query { get; set; } = null!;

    // Presets belong to an account, which does not exist with --open.
    private string[] Tabs =>
        ["URL", "srcset", CurlTab, "C#", "TypeScript", .. Session.IsOpen ? [] : new[] { PresetTab }];

    private Snippets Code => new(Session.PublicUrl ?? "https://HOST", Session.IsOpen ? null : Session.Tenant?.Id);

    private string GetText(PhotoLinks links) => _tab switch
    {
        "srcset" => links.Element,
        "C#" => Code.CSharp(links.Source, links.Written.Options, links.Url.IsSigned),
        "TypeScript" => Code.TypeScript(links.Source, links.Written.Options, links.Url.IsSigned),
        _ => links.Url.Url,
    };

    private Task<PhotoLinks> LoadAsync(CancellationToken token) =>
        PhotoLinks.CreateAsync(Session, Photo with { Original = _stored }, Query.Parse().Transform!, token);

    private async Task PrepareAsync() => await RunAsync(async () =>
    {
        _stored ??= Photo.Original ?? await StoreAsync();
        if (_stored is null) return;
        try
        {
            await UrlSigner.SignAsync(Session, _stored, "", Closing);
        }
        catch (ApiException error) when (error.Code == UrlSigner.PairMissing)
        {
            var pair = await Session.Management.PostAsync<NewPairForm>("v1/account/signing-pairs", null, Closing);
            await ShowSecretAsync("Your first signing pair", ("Signing key", pair.Key), ("Salt", pair.Salt));
            await WaitForPairAsync(_stored);
        }
        _isReady = true;
    });

    // Returns the path of the new original, or null if the upload failed. No existing original is replaced.
    private async Task<string?> StoreAsync()
    {
        var path = "playground/" + Photo.Name;
        for (var n = 2; n <= NameAttemptsMax && await OriginalPaths.ExistsAsync(Session.Edge, path, Closing); n++)
        {
            path = FormattableString.Invariant(
                $"playground/{Path.GetFileNameWithoutExtension(Photo.Name)}-{n}{Path.GetExtension(Photo.Name)}");
        }
        _upload = new Upload(path, StateHasChanged);
        StateHasChanged();
        _upload.Error = await Images.UploadAsync(Photo.Image.Url, _upload, mayReplace: false);
        return _upload.Error is null ? path : null;
    }

    // Edges learn about a new pair with a short delay, and reject its signatures until then.
    private async Task WaitForPairAsync(string original)
    {
        var url = await UrlSigner.SignAsync(Session, original, "w:1", Closing);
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
