using System.Diagnostics;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Millrace.Testing;
using Millrace.Tests;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests;

public sealed class ManualTests(ConsoleFixture console)
{
    private static readonly PageGetByRoleOptions ManualLink = new() { Name = "Manual", Exact = true };

    // No query finds the page of the next one.
    private static readonly (string Query, string Page)[] NameSearches =
    [
        ("Edge:Dispatch:HedgeShare", "advanced-settings.html"), ("rs:fill", "getting-started.html"),
        ("Edge__Dispatch__HedgeMin", "advanced-settings.html"), ("source-refused", "errors.html"),
        ("HedgeMultiple", "advanced-settings.html"),
    ];

    [Fact]
    public async Task Menu_WithTheSite_OpensItAndItsSearchWorks()
    {
        using var work = new TemporaryDirectory();
        var (site, settings) = (Path.Combine(work.Path, "site"), Path.Combine(work.Path, "settings.json"));
        using (var generator = Process.Start(Path.Combine(TestFiles.Root, "packaging", "manual_site.py"), [site]))
        {
            await generator.WaitForExitAsync(TestContext.Current.CancellationToken);
            Assert.Equal(0, generator.ExitCode);
        }
        File.WriteAllText(settings, $$"""{ "WebConsole": { "ManualDirectory": "{{site}}" } }""");
        await using var server = await ConsoleServer.ServeAsync("--open", "--settings", settings);
        await using var tab = await console.OpenAsync(server, null, "playground");
        var errors = new List<string>();
        tab.Page.Context.Console += (_, message) => errors.AddRange(message.Type == "error" ? [message.Text] : []);
        await tab.ScreenshotAsync("manual-link");

        // The visitor types after the index has arrived, but before the search's worker has started.
        var typed = new TaskCompletionSource();
        await tab.Page.Context.RouteAsync("**/workers/search.*.js", async route =>
        {
            await typed.Task;
            await route.ContinueAsync();
        });
        var manual = await tab.Page.RunAndWaitForPopupAsync(
            () => tab.Page.GetByRole(AriaRole.Link, ManualLink).ClickAsync());
        await manual.WaitForFunctionAsync(
            "() => performance.getEntriesByType('resource').some(entry => entry.name.endsWith('search_index.json'))");
        await manual.GetByRole(AriaRole.Textbox, new() { Name = "Search" }).PressSequentiallyAsync("matroska");
        typed.SetResult();
        await manual.Locator(".md-search-result__link[href*='guides/video.html']").First.ClickAsync();

        await Expect(manual).ToHaveURLAsync(new Regex("/console/_manual/docs/guides/video.html"));
        await Expect(manual.Locator("h1")).ToContainTextAsync("Video stills");
        foreach (var (query, page) in NameSearches)
        {
            var box = manual.GetByRole(AriaRole.Textbox, new() { Name = "Search" });
            await box.FillAsync(query);
            await box.PressAsync("End");
            await Expect(manual.Locator($".md-search-result__link[href*='{page}']").First).ToBeAttachedAsync();
        }
        Assert.Empty(errors);
    }

    [Fact]
    public async Task Menu_WithoutTheSite_HasNoLink()
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, "playground");

        await Expect(tab.Page.GetByRole(AriaRole.Link, new() { Name = "Quarantine" })).ToBeVisibleAsync();
        await Expect(tab.Page.GetByRole(AriaRole.Link, ManualLink)).ToHaveCountAsync(0);
    }
}
