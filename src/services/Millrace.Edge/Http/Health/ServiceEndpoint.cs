using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;
using Millrace.Core.Identity;
using Millrace.Identity.Following;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Handles <c>GET /v1/service</c>, which returns this process's service definition and current status. The endpoint is
/// public, so it reveals nothing about tenants, not even their number.
/// </summary>
internal sealed class ServiceEndpoint(
    ResponseCounters answers, IdentityCache? known = null, WorkerStores? stores = null, IWorkerBuilds? workers = null)
{
    public async Task HandleAsync(HttpContext context)
    {
        var text = ServiceInfoSerializer.Serialize(
            ServiceDefinition.Edge, answers, writer =>
            {
                if (known is not null) Write(writer, known);
                if (workers is { Builds: { Count: > 0 } builds }) KernelBuild.WriteFormats(writer, builds);
                if (stores is not null) writer.WriteString("workerStores", stores.State);
            });
        context.Response.ContentType = ServiceInfoSerializer.MediaType;
        context.Response.ContentLength = text.Length;
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.Body.WriteAsync(text, context.RequestAborted);
    }

    private static void Write(Utf8JsonWriter writer, IdentityCache known)
    {
        writer.WriteStartObject("identity");
        writer.WriteString("state", Name(known.Freshness));
        if (known.Age is { } age) writer.WriteNumber("ageSeconds", Math.Round(age.TotalSeconds, 3));
        if (known.MaxStaleness is { } most) writer.WriteNumber("maxStalenessSeconds", most.TotalSeconds);
        writer.WriteNumber("revision", known.Table?.AppliedRevision ?? 0);
        writer.WriteEndObject();
    }

    private static string Name(IdentityFreshness freshness) => freshness switch
    {
        IdentityFreshness.Unknown => "unknown",
        IdentityFreshness.TooOld => "too-old",
        IdentityFreshness.Late => "late",
        IdentityFreshness.Fresh => "fresh",
        _ => throw new ArgumentOutOfRangeException(nameof(freshness), freshness, "Unknown freshness value."),
    };
}
