using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Storage.Tests.ImageSources;

/// <summary>An HTTP server on the loopback interface that stands in for a cloud service.</summary>
internal sealed class StubService : StubServer
{
    private StubService(RequestDelegate respond) => App.Run(context =>
    {
        Authorizations.Enqueue(context.Request.Headers.Authorization.ToString());
        return respond(context);
    });

    /// <summary>The Authorization header of each request so far.</summary>
    public ConcurrentQueue<string> Authorizations { get; } = new();

    public static Task<StubService> StartAsync(RequestDelegate respond) => ListenAsync(new StubService(respond));

    /// <summary>Sends an error in the XML format that S3 and Azure share.</summary>
    public static Task FailAsync(HttpContext context, int status, string code, string message = "Failed.")
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "application/xml";
        context.Response.Headers["x-ms-error-code"] = code;
        return context.Response.WriteAsync($"<Error><Code>{code}</Code><Message>{message}</Message></Error>");
    }
}
