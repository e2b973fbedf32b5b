using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Millrace.Testing;

namespace Millrace.Tests.Pages;

/// <summary>
/// Chromium, as <c>browser/visit.mjs</c> drives it: it visits a page of pictures and says what it saw.
/// </summary>
internal sealed class Browser : IAsyncDisposable
{
    private const string Folder = "tests/Millrace.Tests/Pages/browser";
    private readonly Process _node;

    private Browser(Process node) => _node = node;

    /// <summary>Starts it.</summary>
    /// <param name="page">What its page is made of, as <c>browser/page.mjs</c> takes it.</param>
    public static async Task<Browser> StartAsync(object page)
    {
        var folder = Path.Combine(TestFiles.Root, Folder);
        Assert.True(Directory.Exists(Path.Combine(folder, "node_modules")),
            $"The browser's driver is missing: npm ci --prefix {Folder}");
        var browser = new Browser(Start(Path.Combine(folder, "visit.mjs")));
        await browser.WriteAsync(page);
        return browser;
    }

    /// <summary>Visits the page.</summary>
    /// <param name="isStranger">Whether as a browser that has never been there.</param>
    /// <param name="screenshot">File that shows the page then; null: none.</param>
    public async Task<Visit> VisitAsync(bool isStranger = false, string? screenshot = null)
    {
        await WriteAsync(new { isStranger, screenshot });
        var line = await _node.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
        Assert.True(line is not null, "The browser has ended; it says why on stderr.");
        return JsonSerializer.Deserialize<Visit>(line, JsonSerializerOptions.Web)!;
    }

    public async ValueTask DisposeAsync()
    {
        _node.StandardInput.Close();
        using var patience = new CancellationTokenSource(Wait.Longest);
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
            throw new InvalidOperationException("node is missing; as root: apt-get install -y nodejs npm");
        }
    }
}

/// <summary>What a browser saw of a page.</summary>
/// <param name="Pictures">How many there are.</param>
/// <param name="Wrong">Those that are not as they were asked for.</param>
/// <param name="Errors">What its console says, and requests that failed.</param>
/// <param name="Types">Answers by media type.</param>
internal sealed record Visit(
    int Pictures, IReadOnlyList<JsonElement> Wrong, IReadOnlyList<string> Errors,
    IReadOnlyDictionary<string, int> Types);
