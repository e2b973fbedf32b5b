using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Millrace.Storage.Tests.ImageSources;

/// <summary>An HTTP server on the loopback interface that stands in for a cloud service.</summary>
internal sealed class StubService(WebApplication app) : IAsyncDisposable
{
    public Uri Endpoint => new(app.Urls.Single());

    /// <summary>The Authorization header of each request so far.</summary>
    public ConcurrentQueue<string> Authorizations { get; } = new();

    public static async Task<StubService> StartAsync(RequestDelegate respond)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var service = new StubService(app);
        app.Run(context =>
        {
            service.Authorizations.Enqueue(context.Request.Headers.Authorization.ToString());
            return respond(context);
        });
        await app.StartAsync();
        return service;
    }

    /// <summary>Sends an error in the XML format that S3 and Azure share.</summary>
    public static Task FailAsync(HttpContext context, int status, string code, string message = "Failed.")
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "application/xml";
        context.Response.Headers["x-ms-error-code"] = code;
        return context.Response.WriteAsync($"<Error><Code>{code}</Code><Message>{message}</Message></Error>");
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
