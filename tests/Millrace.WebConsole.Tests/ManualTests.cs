using System.Diagnostics;
using System.Text.RegularExpressions;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Millrace.Testing;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests;

public sealed class ManualTests(ConsoleFixture console)
{
    private static readonly PageGetByRoleOptions ManualLink = new() { Name = "Manual", Exact = true };

    private static readonly (string Query, string Answer)[] Searches =
    [
        ("Edge:Dispatch:HedgeShare", "advanced-settings"), ("rs:fill", "getting-started"),
        ("Edge__Dispatch__HedgeMin", "advanced-settings"), ("source-refused", "errors.html"),
        ("HedgeMultiple", "advanced-settings"), ("lost api key", "faq.*lost"), ("max upload size", "faq.*upload-size"),
        ("convert to webp automatically", "faq.*webp"), ("waterm", "watermarks"), ("wattermark", "watermarks"),
        ("upload progress", "guides/uploads"), ("pregenerate sizes", "guides/(uploads|originals)"),
        ("Open Graph image", "#open-graph"), ("GDPR", "#erase"), ("Cloudflare R2", "#cloudflare-r2"),
        ("forgot password", "faq.*password"), ("moving from Cloudinary", "#move-from-cloudinary"),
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
        await AssertAnswersAsync(manual);
        await AssertContrastAsync(manual, tab.Url + "_manual/docs/");
        Assert.Empty(errors);
    }

    [Fact]
    public async Task Menu_WithoutTheSite_HasNoLink()
    {
        await using var tab = await console.OpenAsync(await console.GetOpenServerAsync(), null, "playground");

        await Expect(tab.Page.GetByRole(AriaRole.Link, new() { Name = "Quarantine" })).ToBeVisibleAsync();
        await Expect(tab.Page.GetByRole(AriaRole.Link, ManualLink)).ToHaveCountAsync(0);
    }

    private static async Task AssertAnswersAsync(IPage manual)
    {
        foreach (var (query, answer) in Searches) Assert.True(await FindsAsync(manual, query, answer), query);
        var missed = new List<string>();
        var file = Path.Combine(TestFiles.Root, "tests", "Millrace.WebConsole.Tests", "manual-questions.txt");
        foreach (var question in File.ReadLines(file).Skip(1).Select(line => line.Split(" => ")))
        {
            if (!await FindsAsync(manual, question[0], question[1])) missed.Add(question[0]);
        }
        Assert.True(missed.Count <= 4, "The first three hits do not answer: " + string.Join("; ", missed));
    }

    // A hit is a page with its best section. The collapsed sections do not count.
    private static async Task<bool> FindsAsync(IPage manual, string query, string answer)
    {
        var box = manual.GetByRole(AriaRole.Textbox, new() { Name = "Search" });
        var hits = manual.Locator(".md-search-result__item:nth-child(-n+3) > a:last-of-type");
        await box.FillAsync("");
        await box.PressAsync("End");
        await Expect(hits).ToHaveCountAsync(0);
        await box.FillAsync(query);
        await box.PressAsync("End");
        await hits.First.WaitForAsync();
        return await hits.EvaluateAllAsync<bool>("(links, answer) => links.some(a => a.href.match(answer))", answer);
    }

    private static async Task AssertContrastAsync(IPage manual, string docs)
    {
        foreach (var (scheme, other) in new[] { ("default", "dark"), ("slate", "light") })
        {
            foreach (var page in new[] { "index.html", "guides/signing.html" })
            {
                await manual.GotoAsync(docs + page);
                await Expect(manual.Locator("body")).ToHaveAttributeAsync("data-md-color-scheme", scheme);
                var violations = (await manual.RunAxe()).Violations.Where(rule => rule.Id == "color-contrast");
                Assert.Empty(violations.SelectMany(rule => rule.Nodes).Select(node => node.Html));
            }
            await manual.GetByTitle($"Switch to the {other} theme").ClickAsync();
        }
    }
}
