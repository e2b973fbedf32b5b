using System.Text.Json.Nodes;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Account;

/// <summary>Shows and changes whether a tenant accepts unsigned image URLs.</summary>
public sealed partial class UrlSettingsView
{
    private const string Risk =
        "Anyone can request your sources in any size, and the conversions are billed to you. This includes the "
        + "originals that your dialects name, and no others.";

    private Remote<PicturesForm> _settings = null!;

    private Task<PicturesForm> LoadAsync(CancellationToken token) =>
        Session.Management.GetAsync<PicturesForm>($"{TenantPath}/pictures", token);

    private async Task SetAsync(bool allowsUnsigned)
    {
        var isConfirmed = allowsUnsigned
            ? await ConfirmAsync("Allow unsigned URLs?", Risk, "Allow")
            : await ConfirmAsync("Require signatures?", "URLs without a signature will stop working.", "Require");
        if (!isConfirmed) return;
        var isSaved = await RunAsync(() => UpdateAsync<JsonObject>("pictures", settings =>
        {
            settings["unsigned"] = allowsUnsigned;
            return settings;
        }), "The setting was saved.");
        if (isSaved) await _settings.ReloadAsync();
    }
}
