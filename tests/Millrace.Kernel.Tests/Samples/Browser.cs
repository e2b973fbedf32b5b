using System.Text;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Draws pages with headless Chromium.</summary>
internal static class Browser
{
    private static readonly ExternalTool Chromium = new("chromium", "chromium");

    /// <summary>Returns a screenshot of a page that needs no network. The window's frame takes some rows.</summary>
    public static Raster TakeScreenshot(string page, int width, int height) => Raster.From(Chromium.Run(
        Encoding.UTF8.GetBytes(page), "page.html", "page.png",
        "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--user-data-dir=profile",
        "--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND", "--hide-scrollbars",
        "--disable-lcd-text", "--force-color-profile=srgb", "--default-background-color=00000000",
        FormattableString.Invariant($"--window-size={width},{height}"), "--screenshot=page.png", "page.html"));
}
