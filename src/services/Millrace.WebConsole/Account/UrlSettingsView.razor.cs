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
        await ReportAsync(async () =>
        {
            var saved = await UpdateAsync<JsonObject>("pictures", Set, "someone else has made this change");
            return (bool)saved["unsigned"]! ? "Unsigned URLs are now allowed." : "Signatures are now required.";
        });
        await _settings.ReloadAsync();

        JsonObject Set(JsonObject settings)
        {
            settings["unsigned"] = allowsUnsigned;
            return settings;
        }
    }
}
