using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Admin;
using static Millrace.Admin.AdminCommand;

namespace Millrace.Pictures;

/// <summary>The <c>millrace pictures</c> command, which manages the images that are served by URL.</summary>
internal static class PicturesCommand
{
    private static readonly Option<bool?> Unsigned = new("--unsigned")
    {
        Description = "Accept unsigned URLs, so that anyone can request any image from the tenant's sources, and "
            + "the originals that its dialects name. Use '--unsigned false' to require signatures again.",
    };

    private static readonly Option<string?> Fallback = new("--fallback")
    {
        Description = "URL of the image to serve when the requested image is unavailable, or 'none'.",
    };

    public static Command Create() => new("pictures", "Manages the settings and the cache of images served by URL.")
    {
        AdminOptions.AddTo(
            new AdminCommand("show", "Shows a tenant's image URL settings.", $"tenants/{Tenant}/pictures").Show()),
        AdminOptions.AddTo(
            new AdminCommand("change", "Changes a tenant's image URL settings.", $"tenants/{Tenant}/pictures")
            {
                Body = [("unsigned", Unsigned), ("fallback", Fallback)],
            }.Update(RemoveFallback)),
        PurgeCommand.Create(),
    };

    private static void RemoveFallback(JsonObject settings, ParseResult parsed)
    {
        if (parsed.GetValue(Fallback) == "none") settings.Remove("fallback");
    }
}
