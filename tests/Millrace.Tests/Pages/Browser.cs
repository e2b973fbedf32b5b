using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Millrace.Testing;

namespace Millrace.Tests.Pages;

/// <summary>
/// Drives Chromium through <c>browser/visit.mjs</c>, which loads a page of images and reports the results.
/// </summary>
internal sealed class Browser : IAsyncDisposable
{
    private const string Folder = "tests/Millrace.Tests/Pages/browser";
    private readonly Process _node;

    private Browser(Process node) => _node = node;

    /// <summary>Starts the browser.</summary>
    /// <param name="page">The page parameters expected by <c>browser/page.mjs</c>.</param>
    public static async Task<Browser> StartAsync(object page)
    {
        var folder = Path.Combine(TestFiles.Root, Folder);
        Assert.True(Directory.Exists(Path.Combine(folder, "node_modules")),
            $"The browser driver is not installed. Run: npm ci --prefix {Folder}");
        var browser = new Browser(Start(Path.Combine(folder, "visit.mjs")));
        await browser.WriteAsync(page);
        return browser;
    }

    /// <summary>Loads the page.</summary>
    /// <param name="isStranger">Whether to use a new browser context with an empty cache.</param>
    /// <param name="screenshot">Path of a screenshot to save, or null for no screenshot.</param>
    public async Task<Visit> VisitAsync(bool isStranger = false, string? screenshot = null)
    {
        await WriteAsync(new { isStranger, screenshot });
        var line = await _node.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
        Assert.True(line is not null, "The browser exited unexpectedly. See stderr for details.");
        return JsonSerializer.Deserialize<Visit>(line, JsonSerializerOptions.Web)!;
    }

    public async ValueTask DisposeAsync()
    {
        _node.StandardInput.Close();
        using var patience = new CancellationTokenSource(Wait.DefaultTimeout);
        try
        {
            await _node.WaitForExitAsync(patience.Token);
        }
        finally
        {
            if (!_node.HasExited) _node.Kill(entireProcessTree: true);
            _node.Dispose();
        }
    }

    private async Task WriteAsync(object line)
    {
        await _node.StandardInput.WriteLineAsync(JsonSerializer.Serialize(line));
        await _node.StandardInput.FlushAsync(TestContext.Current.CancellationToken);
    }

    private static Process Start(string script)
    {
        try
        {
            return Process.Start(new ProcessStartInfo("node", [script])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        }
        catch (Win32Exception)
        {
            throw new InvalidOperationException("node is not installed. Run as root: apt-get install -y nodejs npm");
        }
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
