using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Millrace.Commands.Tests.Top;

/// <summary>Serves the given pages at <c>/metrics</c> in sequence, then repeats the last page.</summary>
internal sealed class FakeMetricsServer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private int _requestCount;

    private FakeMetricsServer(IReadOnlyList<string> pages)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.MapGet("/metrics", () => Results.Text(pages[Math.Min(_requestCount++, pages.Count - 1)]));
    }

    public string Address => _app.Urls.First();

    public static async Task<FakeMetricsServer> StartAsync(params IReadOnlyList<string> pages)
    {
        var member = new FakeMetricsServer(pages);
        await member._app.StartAsync(TestContext.Current.CancellationToken);
        return member;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
