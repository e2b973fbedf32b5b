using Microsoft.Playwright;
using Millrace.Testing;
using Millrace.WebConsole.Tests;

[assembly: AssemblyFixture(typeof(ConsoleFixture))]
[assembly: CollectionBehavior(CollectionBehavior.CollectionPerAssembly)]

namespace Millrace.WebConsole.Tests;

/// <summary>The servers and the browser that all console tests share. Each one starts on first use.</summary>
public sealed class ConsoleFixture : IAsyncDisposable
{
    // The same engine without the browser's own interface, which costs a third of these tests' CPU time.
    private const string HeadlessShell = "/usr/bin/chromium-headless-shell";

    private static readonly string Chromium = File.Exists(HeadlessShell) ? HeadlessShell : "/usr/bin/chromium";

    private readonly Lazy<Task<ConsoleServer>> _server = new(() => ConsoleServer.ServeAsync("--kernels", "1"));

    private readonly Lazy<Task<ConsoleServer>> _openServer = new(() => ConsoleServer.ServeAsync(
        "--kernels", "1", "--open", "--images", Path.Combine(TestFiles.Root, "tests", "corpus")));

    private readonly Lazy<Task<(IPlaywright Driver, IBrowser Browser)>> _browser = new(LaunchAsync);

    /// <summary>Returns a server with API keys. It trusts the forwarding headers of loopback clients.</summary>
    public Task<ConsoleServer> GetServerAsync() => _server.Value;

    /// <summary>Returns a server without API keys, whose local source is the test corpus.</summary>
    public Task<ConsoleServer> GetOpenServerAsync() => _openServer.Value;

    /// <summary>Opens a page of the console in a new browser profile.</summary>
    /// <param name="credential">The key or token to sign in with, or null to stay anonymous.</param>
    /// <param name="page">The URL relative to the console, such as <c>keys</c>.</param>
    public Task<ConsoleTab> OpenAsync(ConsoleServer server, string? credential, string page) =>
        OpenAsync(new Uri(server.Url, "console/"), credential, page);

    /// <inheritdoc cref="OpenAsync(ConsoleServer, string?, string)"/>
    public async Task<ConsoleTab> OpenAsync(Uri consoleUrl, string? credential, string page)
    {
        var tab = await ConsoleTab.CreateAsync((await _browser.Value).Browser, consoleUrl);
        if (credential is not null) await tab.CreateSessionAsync(credential);
        await tab.GoAsync(page);
        return tab;
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            var (driver, browser) = await _browser.Value;
            await browser.DisposeAsync();
            driver.Dispose();
        }
        foreach (var server in new[] { _server, _openServer })
        {
            if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
                await (await server.Value).DisposeAsync();
        }
    }

    private static async Task<(IPlaywright, IBrowser)> LaunchAsync()
    {
        Assert.True(File.Exists(Chromium), "Chromium is not installed. Run as root: apt-get install -y chromium");
        Assertions.SetDefaultExpectTimeout(ConsoleTab.TimeoutMilliseconds);
        var driver = await Playwright.CreateAsync();
        return (driver, await driver.Chromium.LaunchAsync(new() { ExecutablePath = Chromium }));
    }
}
