using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Engines;

namespace Millrace.Commands.Tests.Doctor;

/// <summary>A fake server that provides the status endpoints of both an edge and management at one URL.</summary>
internal sealed class FakeStatusServer : StubServer
{
    public static Task<FakeStatusServer> StartAsync(
        long edgeRevision = 1, long managementRevision = 1, string workerStores = "same", TimeSpan ahead = default,
        string? rejectedBy = null)
    {
        var server = new FakeStatusServer();
        var rejection = rejectedBy is null ? "" : $"\"rejectedBy\":[\"{rejectedBy}\"],";
        var service = $$$"""
            { {{{rejection}}}"role":"edge","version":"1","workerStores":"{{{workerStores}}}",
             "identity":{"state":"fresh","ageSeconds":1,"revision":{{{edgeRevision}}}}}
            """;
        server.App.Use((context, next) =>
        {
            var date = (TimeProvider.System.GetUtcNow() + ahead).ToString("R", CultureInfo.InvariantCulture);
            if (ahead != TimeSpan.Zero) context.Response.Headers.Date = date;
            return next(context);
        });
        server.App.MapGet("/health/ready", () => "ok");
        server.App.MapGet("/v1/service", () => Results.Text(service, "application/json"));
        server.App.MapGet(IdentityProtocol.DigestPath, () => Results.Bytes(
            IdentitySerializer.Write(new IdentityDigest(managementRevision, 3, 1)), "application/json"));
        return ListenAsync(server);
    }
}
