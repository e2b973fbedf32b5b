using Microsoft.Playwright;

namespace Millrace.WebConsole.Tests.Operators;

/// <summary>Shorthands for the steps that the operator tests repeat.</summary>
internal static class OperatorTab
{
    public static ILocator Button(this ConsoleTab tab, string name) =>
        tab.Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public static ILocator Link(this ConsoleTab tab, string name) =>
        tab.Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true }).Last;

    public static ILocator Rows(this ConsoleTab tab) => tab.Page.Locator("tbody tr");

    /// <summary>Types into a field and leaves it, which commits the value.</summary>
    public static async Task FillAsync(this ConsoleTab tab, string label, string value)
    {
        var field = tab.Page.GetByLabel(label, new() { Exact = true });
        await field.FillAsync(value);
        await field.BlurAsync();
    }

    public static async Task ChooseAsync(this ConsoleTab tab, string label, string option)
    {
        await tab.Page.GetByRole(AriaRole.Combobox, new() { Name = label }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Option, new() { Name = option, Exact = true }).ClickAsync();
    }

    /// <summary>Clicks a button in the open dialog and waits until the dialog has closed.</summary>
    public static async Task AnswerAsync(this ConsoleTab tab, string button)
    {
        var dialog = tab.Page.GetByRole(AriaRole.Dialog);
        await dialog.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
        await Assertions.Expect(dialog).ToHaveCountAsync(0);
    }

    /// <summary>Waits for an element, checks the page and takes its screenshots.</summary>
    public static async Task ReviewAsync(this ConsoleTab tab, ILocator loaded, string name)
    {
        await loaded.First.WaitForAsync();
        await tab.CheckAsync();
        await tab.ScreenshotAsync("operator-" + name);
    }
}
