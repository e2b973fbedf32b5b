using Microsoft.Playwright;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.WebConsole.Tests.Tenants;

/// <summary>The steps that the tests of the tenant pages share.</summary>
internal static class PageActions
{
    public static ILocator Button(this IPage page, string name) =>
        page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public static ILocator Field(this IPage page, string label) =>
        page.GetByRole(AriaRole.Textbox, new() { Name = label, Exact = true });

    /// <summary>Clicks a button of the open dialog, and waits until the dialog has closed.</summary>
    public static async Task AnswerAsync(this IPage page, string button)
    {
        var dialog = page.GetByRole(AriaRole.Dialog);
        var id = await dialog.GetAttributeAsync("id");
        await dialog.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
        await Assertions.Expect(page.Locator($"[id='{id}']")).ToHaveCountAsync(0);
    }

    /// <summary>Returns the values of the secret dialog, and closes it.</summary>
    public static async Task<IReadOnlyList<string>> TakeSecretsAsync(this IPage page)
    {
        await page.GetByTestId("secret").First.WaitForAsync();
        var secrets = await page.GetByTestId("secret").AllTextContentsAsync();
        await page.AnswerAsync("Done");
        return secrets;
    }

    /// <summary>Asserts that the only message is an error that names its subject, and closes it.</summary>
    public static async Task DismissErrorAsync(this IPage page, string subject)
    {
        await Assertions.Expect(page.Locator(".toasts .toast")).ToContainClassAsync("toast-error");
        await Assertions.Expect(page.Locator(".toasts .toast")).ToContainTextAsync(subject);
        await page.Locator(".toasts button").ClickAsync();
        await Assertions.Expect(page.Locator(".toasts .toast")).ToHaveCountAsync(0);
    }

    /// <summary>Asserts that the only message reports a success with this text, and closes it.</summary>
    public static async Task DismissSuccessAsync(this IPage page, string text)
    {
        await Assertions.Expect(page.Locator(".toasts .toast")).ToContainTextAsync(text);
        await Assertions.Expect(page.Locator(".toasts .toast-error")).ToHaveCountAsync(0);
        await page.Locator(".toasts button").ClickAsync();
        await Assertions.Expect(page.Locator(".toasts .toast")).ToHaveCountAsync(0);
    }

    /// <summary>Opens a page through the menu, which is faster than loading the console again.</summary>
    public static async Task OpenFromMenuAsync(this IPage page, string path)
    {
        var previous = await page.Locator("h1").TextContentAsync();
        await page.Locator($"nav a[href='{path}']").ClickAsync();
        await Assertions.Expect(page.Locator("h1")).Not.ToHaveTextAsync(previous!);
    }

    public static async Task ChooseAsync(this IPage page, string label, string option)
    {
        await page.GetByRole(AriaRole.Combobox, new() { Name = label, Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Option, new() { Name = option, Exact = true }).ClickAsync();
    }

    public static Task ChooseFileAsync(this IPage page, string name, byte[] content) =>
        page.Locator("input[type=file]:not([webkitdirectory])")
            .SetInputFilesAsync(new FilePayload { Name = name, MimeType = "image/jpeg", Buffer = content });

    /// <summary>Drops a folder on the page, as the operating system does.</summary>
    public static async Task DropAsync(this IPage page, string folder)
    {
        var zone = (await page.Locator(".drop-zone").BoundingBoxAsync())!;
        var session = await page.Context.NewCDPSessionAsync(page);
        var data = new { items = Array.Empty<string>(), files = new[] { folder }, dragOperationsMask = 1 };
        foreach (var type in (string[])["dragEnter", "dragOver", "drop"])
        {
            await session.SendAsync(
                "Input.dispatchDragEvent",
                new() { ["type"] = type, ["x"] = zone.X + 9, ["y"] = zone.Y + 9, ["data"] = data });
        }
    }

    /// <summary>Requests a URL without any credential, as a visitor of the tenant's website does.</summary>
    public static async Task<(ImageFormat, int, int)> FetchAsync(string url)
    {
        using var visitor = new HttpClient();
        var image = await visitor.GetByteArrayAsync(new Uri(url), TestContext.Current.CancellationToken);
        var header = HeaderProbe.Read(image).Value!;
        return (header.Format, header.Width, header.Height);
    }
}
