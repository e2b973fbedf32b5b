using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Core.Identity;

namespace Millrace.Commands.Tests.Doctor;

/// <summary>A fake server that provides the status endpoints of both an edge and management at one URL.</summary>
internal sealed class FakeStatusServer : IAsyncDisposable
{
    private readonly WebApplication _app;

    private FakeStatusServer(WebApplication app) => _app = app;

    public string Address => _app.Urls.Single();

    public static async Task<FakeStatusServer> StartAsync(
        long edgeRevision = 1, long managementRevision = 1, string workerStores = "same", TimeSpan ahead = default,
        string? rejectedBy = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var rejection = rejectedBy is null ? "" : $"\"rejectedBy\":[\"{rejectedBy}\"],";
        var service = $$$"""
            { {{{rejection}}}"role":"edge","version":"1","workerStores":"{{{workerStores}}}",
             "identity":{"state":"fresh","ageSeconds":1,"revision":{{{edgeRevision}}}}}
            """;
        app.Use((context, next) =>
        {
            var date = (TimeProvider.System.GetUtcNow() + ahead).ToString("R", CultureInfo.InvariantCulture);
            if (ahead != TimeSpan.Zero) context.Response.Headers.Date = date;
            return next(context);
        });
        app.MapGet("/health/ready", () => "ok");
        app.MapGet("/v1/service", () => Results.Text(service, "application/json"));
        app.MapGet(IdentityProtocol.DigestPath, () => Results.Bytes(
            IdentitySerializer.Write(new IdentityDigest(managementRevision, 3, 1)), "application/json"));
        await app.StartAsync(TestContext.Current.CancellationToken);
        return new FakeStatusServer(app);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
