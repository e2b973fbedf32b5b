using System.Text.Json;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Pages;

/// <summary>
/// Drives Chromium through <c>browser/visit.mjs</c>, which loads a page of images and reports the results.
/// </summary>
internal sealed class Browser : IAsyncDisposable
{
    private const string Folder = "tests/Millrace.Servers.Tests/Pages/browser";
    private readonly ChildProcess _node;

    private Browser(ChildProcess node) => _node = node;

    /// <summary>Starts the browser.</summary>
    /// <param name="page">The page parameters expected by <c>browser/page.mjs</c>.</param>
    public static async Task<Browser> StartAsync(object page)
    {
        var folder = Path.Combine(TestFiles.Root, Folder);
        Assert.True(Directory.Exists(Path.Combine(folder, "node_modules")),
            $"The browser driver is not installed. Run: npm ci --prefix {Folder}");
        var browser = new Browser(new ChildProcess("node", Path.Combine(folder, "visit.mjs")));
        await browser._node.WriteLineAsync(JsonSerializer.Serialize(page));
        return browser;
    }

    /// <summary>Loads the page.</summary>
    /// <param name="isStranger">Whether to use a new browser context with an empty cache.</param>
    /// <param name="screenshot">Path of a screenshot to save, or null for no screenshot.</param>
    public async Task<Visit> VisitAsync(bool isStranger = false, string? screenshot = null)
    {
        await _node.WriteLineAsync(JsonSerializer.Serialize(new { isStranger, screenshot }));
        var line = await _node.ReadLineAsync(TimeSpan.FromMinutes(5));
        Assert.True(line is not null, $"The browser exited unexpectedly. {_node.Errors}");
        return JsonSerializer.Deserialize<Visit>(line, JsonSerializerOptions.Web)!;
    }

    public async ValueTask DisposeAsync()
    {
        await using var node = _node;
        await node.CloseInputAsync();
        await node.WaitForExitAsync();
    }
}

/// <summary>The result of loading the page.</summary>
/// <param name="Pictures">Number of images on the page.</param>
/// <param name="Wrong">Images that did not have the expected dimensions.</param>
/// <param name="Errors">Console errors and failed requests.</param>
/// <param name="Types">Number of responses per media type.</param>
internal sealed record Visit(
    int Pictures, IReadOnlyList<JsonElement> Wrong, IReadOnlyList<string> Errors,
    IReadOnlyDictionary<string, int> Types);
