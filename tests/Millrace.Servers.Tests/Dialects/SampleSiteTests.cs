using System.Text.Json;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Runs the sample site with its own settings, in which Millrace fetches the sources from the site.</summary>
public sealed class SampleSiteTests
{
    private const string Settings = "clients/dotnet/samples/Millrace.SampleSite/millrace.json";

    [Fact]
    public async Task Pages_ShowTheirImagesInChromium_AndAreStillServedWithoutMillrace()
    {
        var address = $"http://127.0.0.1:{FreePort.Take()}";
        var settings = await File.ReadAllTextAsync(
            Path.Combine(TestFiles.Root, Settings), TestContext.Current.CancellationToken);
        await using var browser = new ChildProcess(
            "node", Path.Combine(TestFiles.Root, "tests/Millrace.Servers.Tests/Pages/browser/open.mjs"));
        await using var running = new Running(
            await Service.StartAsync(settings.Replace("http://127.0.0.1:5000", address, StringComparison.Ordinal)));
        await using var site = new ChildProcess(
            "dotnet", TestFiles.SampleSite, "--urls", address, $"--Millrace:BaseUrl={running.Address}");
        await Wait.UntilAsync(() => site.OutputText.Contains(address, StringComparison.Ordinal), "the site listens");

        var (modes, umbraco) = (await OpenAsync("/"), await OpenAsync("/umbraco.html"));

        Assert.Empty(modes.Errors.Concat(umbraco.Errors));
        Assert.Equal(["200x200", "200x200", "300x200", "200x200", "300x200"], modes.Shown.Concat(umbraco.Shown));
        Assert.All(modes.Images, image => Assert.Equal(MagickFormat.WebP, new MagickImageInfo(image).Format),
            throwIfEmpty: true);

        await running.DisposeAsync();
        using var client = new HttpClient { BaseAddress = new(address) };
        var html = await client.GetStringAsync("/", TestContext.Current.CancellationToken);
        using var failed = await client.GetAsync("/media/photo.jpg?width=200", TestContext.Current.CancellationToken);

        Assert.Contains("<h1>Resize modes</h1>", html, StringComparison.Ordinal);
        Assert.Equal(502, (int)failed.StatusCode);
        await Wait.UntilAsync(
            () => site.OutputText.Contains("ImageProxy[1]", StringComparison.Ordinal), "the site logs the failure");
        await browser.CloseInputAsync();
        await browser.WaitForExitAsync();

        async Task<Page> OpenAsync(string path) =>
            JsonSerializer.Deserialize<Page>(await browser.ExecuteAsync(address + path), JsonSerializerOptions.Web)!;
    }

    private sealed record Page(string[] Shown, byte[][] Images, string[] Errors);

    /// <summary>A server that the test can stop before its end.</summary>
    private sealed class Running(Service service) : IAsyncDisposable
    {
        private bool _isStopped;

        public Uri Address { get; } = service.Address;

        public ValueTask DisposeAsync() =>
            Interlocked.Exchange(ref _isStopped, true) ? ValueTask.CompletedTask : service.DisposeAsync();
    }
}
