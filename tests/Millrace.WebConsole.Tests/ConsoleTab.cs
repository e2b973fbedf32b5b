using System.Collections.Concurrent;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests;

/// <summary>A browser tab with its own cookies, which records the errors in the browser's console.</summary>
public sealed class ConsoleTab : IAsyncDisposable
{
    public const float TimeoutMilliseconds = 30_000;

    private const int DesktopWidth = 1440;
    private const int PhoneWidth = 375;
    private const int Height = 900;

    private readonly ConcurrentQueue<string> _errors = new();
    private readonly List<string> _expectedErrors = [];

    private ConsoleTab(IPage page, Uri url)
    {
        (Page, Url) = (page, url);
        page.PageError += (_, error) => _errors.Enqueue(error);
        page.Console += (_, message) =>
        {
            if (message.Type == "error") _errors.Enqueue($"{message.Text} ({message.Location})");
        };
    }

    public IPage Page { get; }

    /// <summary>The console's URL, with a trailing slash.</summary>
    public Uri Url { get; }

    public ILocator Heading => Page.Locator("h1");

    public static async Task<ConsoleTab> CreateAsync(IBrowser browser, Uri url)
    {
        var context = await browser.NewContextAsync(new()
        {
            ViewportSize = new() { Width = DesktopWidth, Height = Height },
            Permissions = ["clipboard-read", "clipboard-write"],
            ReducedMotion = ReducedMotion.Reduce,
        });
        context.SetDefaultTimeout(TimeoutMilliseconds);
        return new(await context.NewPageAsync(), url);
    }

    /// <summary>Obtains a session cookie without loading the sign-in page.</summary>
    public async Task CreateSessionAsync(string credential)
    {
        var form = Page.APIRequest.CreateFormData().Set("credential", credential);
        var response = await Page.APIRequest.PostAsync(Url + "sign-in", new()
        {
            Form = form,
            Headers = [new("Origin", Url.GetLeftPart(UriPartial.Authority))],
            MaxRedirects = 0,
        });
        Assert.True(response.Status == 303, $"Sign-in failed with {response.Status}: {await response.TextAsync()}");
    }

    /// <summary>Loads a page and waits for its heading.</summary>
    public async Task GoAsync(string page)
    {
        await Page.GotoAsync(Url + page);
        try
        {
            await Heading.WaitForAsync();
        }
        catch (TimeoutException)
        {
            Assert.Fail($"{Page.Url} has no heading. Browser errors: {string.Join('\n', _errors)}");
        }
    }

    /// <summary>Runs an action, and waits until the page has reloaded itself.</summary>
    public async Task ExpectReloadAsync(Func<Task> action)
    {
        await Page.EvaluateAsync("document.body.id = 'before-reload'");
        await action();
        await Page.Locator("body:not(#before-reload)").WaitForAsync();
    }

    /// <summary>Allows the browser errors that contain one of these texts.</summary>
    public void ExpectErrors(params string[] texts) => _expectedErrors.AddRange(texts);

    /// <summary>Asserts that the page is accessible, fits a phone's width and has caused no browser errors.</summary>
    public async Task CheckAsync()
    {
        await Assertions.Expect(Page.Locator(".loading")).ToHaveCountAsync(0);
        var violations = (await Page.RunAxe()).Violations.Where(rule => rule.Impact is "serious" or "critical")
            .SelectMany(rule => rule.Nodes.Select(node => $"{rule.Id}: {node.Html}")).ToList();
        Assert.True(violations.Count == 0, $"axe found violations on {Page.Url}:\n{string.Join('\n', violations)}");
        await Page.SetViewportSizeAsync(PhoneWidth, Height);
        var width = await Page.EvaluateAsync<int>("document.documentElement.scrollWidth");
        await Page.SetViewportSizeAsync(DesktopWidth, Height);
        Assert.True(width <= PhoneWidth, $"{Page.Url} is {width} px wide on a {PhoneWidth} px screen.");
        var errors = _errors.Where(error => !_expectedErrors.Any(error.Contains)).ToList();
        Assert.True(errors.Count == 0, $"The browser reported errors:\n{string.Join('\n', errors)}");
    }

    /// <summary>Saves the page in both themes and at a phone's width, if <c>CONSOLE_SCREENSHOTS</c> is 1.</summary>
    public async Task ScreenshotAsync(string name)
    {
        if (Environment.GetEnvironmentVariable("CONSOLE_SCREENSHOTS") != "1") return;
        await SaveAsync($"{name}-phone", ColorScheme.Light, PhoneWidth);
        await SaveAsync($"{name}-dark", ColorScheme.Dark, DesktopWidth);
        await SaveAsync($"{name}-light", ColorScheme.Light, DesktopWidth);
    }

    public ValueTask DisposeAsync() => Page.Context.DisposeAsync();

    private async Task SaveAsync(string name, ColorScheme theme, int width)
    {
        await Page.SetViewportSizeAsync(width, Height);
        await Page.EmulateMediaAsync(new() { ColorScheme = theme });
        await Assertions.Expect(Page.Locator("html"))
            .ToHaveAttributeAsync("data-theme", theme == ColorScheme.Dark ? "dark" : "light");
        await Page.ScreenshotAsync(new()
        {
            Path = Path.Combine(TestFiles.Root, "artifacts", "screenshots", name + ".png"),
            FullPage = true,
        });
    }
}
