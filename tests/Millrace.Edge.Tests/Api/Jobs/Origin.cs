using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Millrace.Edge.Tests.Api.Jobs;

/// <summary>A loopback HTTP server from which the edge fetches source images.</summary>
internal sealed class Origin : IAsyncDisposable
{
    private readonly WebApplication _app;

    private Origin(WebApplication app) => _app = app;

    /// <summary>The settings that allow an edge to connect to this server.</summary>
    public static (string Key, string Value)[] Loopback =>
        [("Outbound:AllowHttp", "true"), ("Outbound:AllowedNetworks:0", "127.0.0.1/32")];

    public int Port => new Uri(_app.Urls.Single()).Port;

    public static async Task<Origin> StartAsync(RequestDelegate answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.Limits.MaxRequestLineSize = 16 * 1024;
            server.ResponseHeaderEncodingSelector = _ => Encoding.UTF8;
        });
        var app = builder.Build();
        app.Run(answer);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return new Origin(app);
    }

    /// <summary>Replaces <c>{0}</c> in the text with the server's port.</summary>
    public string WithPort(string text) =>
        text.Replace("{0}", Port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
